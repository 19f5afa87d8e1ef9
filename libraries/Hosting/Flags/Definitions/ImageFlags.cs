using System.Collections.Immutable;

namespace MesosOrleans.Flags;

/// <summary>The agent's flags for running images without a Docker engine.</summary>
internal static class ImageFlags
{
    private const string RegistryExpected = "a registry's address without a path, for example https://registry.example.org:5000";

    public static readonly Flag<string?> Providers = Flag.Optional("image_providers",
        new FlagKind<string>("docker", "the one provider, for example docker", text =>
            text.Equals("docker", StringComparison.OrdinalIgnoreCase) ? "docker" : throw FlagKinds.Bad(text, "a provider", "docker")),
        "Pulls images with skopeo and runs them with runc, as a root agent does by default if it finds both. "
        + "With docker in --containerizers, the Docker engine runs them instead.");

    public static readonly Flag<string?> StoreDirectory = Flag.Optional("docker_store_dir", FlagKinds.Path,
        "Directory of the images that --image_providers pulls. Defaults to containerizer/ in the work directory.").AsPath();

    public static readonly Flag<string?> Registry = Flag.Optional("docker_registry",
        new FlagKind<string>("URL", RegistryExpected, ParseRegistry),
        "Registry from which --image_providers pulls images that name none. Defaults to Docker Hub.");

    public static readonly Flag<decimal> DiskHeadroom = Flag.Of("image_disk_headroom", FlagKinds.Number(0, 1, 0.1m), "0.1",
        "Unused images of --image_providers are removed while less than this fraction of their disk is free.");

    /// <summary>The flags that only the OCI backend reads.</summary>
    public static ImmutableArray<Flag> Store { get; } = [StoreDirectory, Registry, DiskHeadroom];

    private static string ParseRegistry(string text) =>
        Uri.TryCreate(text.Contains("://", StringComparison.Ordinal) ? text : "https://" + text, UriKind.Absolute, out var uri)
        && uri is { Scheme: "http" or "https", PathAndQuery: "/", UserInfo: "" }
            ? uri.GetLeftPart(UriPartial.Authority)
            : throw FlagKinds.Bad(text, "a registry", RegistryExpected);
}
