using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Calls;

/// <summary>A runtime's error names the path at which a source was staged, and has its cause at the end of a long line.</summary>
internal static class MountErrors
{
    /// <summary>Returns the error in the user's paths, or null if it is not about a file that meets a directory.</summary>
    /// <param name="error">The backend's message.</param>
    /// <param name="asked">The plan with the user's paths.</param>
    /// <param name="opened">The same plan as the backend got it.</param>
    public static string? Explain(string error, ContainerPlan asked, ContainerPlan opened)
    {
        if (!error.Contains("not a directory", StringComparison.OrdinalIgnoreCase)) return null;

        var words = error.Split(['"', '\\', '`', ' ', ':']);
        var index = opened.Volumes.ToList().FindIndex(volume => volume.IsStaged && words.Contains(volume.Source));
        if (index < 0) return null;

        var volume = asked.Volumes[index];
        return $"volume {volume.Source} cannot be mounted at {volume.Target}: one is a file, and the other a directory";
    }
}
