namespace MesosOrleans.Protocol;

/// <summary>The paths through which containers reach persistent volumes. The agent makes them, and the containerizer mounts them.</summary>
internal static class VolumeLink
{
    /// <summary>Ends the name of a link whose volume the container's user may take over, because nobody else uses it.</summary>
    public const string OwnerSuffix = ".owner";

    /// <summary>Has a directory of links for each container.</summary>
    public static string Root(string workDirectory) => Path.Combine(workDirectory, "volumes", "links");

    /// <summary>Holds the mounts through which nested containers share directories with their parents.</summary>
    public static string SharedRoot(string workDirectory) => Path.Combine(workDirectory, "volumes", "shared");

    /// <summary>Holds the mounts through which containers reach external volumes.</summary>
    public static string ExternalRoot(string workDirectory) => Path.Combine(workDirectory, "volumes", "external");
}
