using System.Net;

namespace MesosOrleans.ExternalContainerizer.Plans;

/// <summary>An image's name, completed as Docker completes it.</summary>
/// <param name="Registry">The host, with its port if one was given.</param>
/// <param name="Repository">The path in the registry.</param>
/// <param name="Tag">A tag or a digest.</param>
/// <param name="IsInsecure">True if the registry needs no valid certificate, and may speak plain HTTP.</param>
internal sealed record RemoteImage(string Registry, string Repository, string Tag, bool IsInsecure)
{
    public const string DockerHub = "docker.io";

    public bool IsDigest => Tag.Contains(':', StringComparison.Ordinal);

    public string Reference => $"{Registry}/{Repository}{(IsDigest ? '@' : ':')}{Tag}";

    public static RemoteImage Of(ImageName image, Uri? defaultRegistry = null)
    {
        var (host, path) = image.Name!.Split('/', 2) is [var first, var rest]
            && (first == "localhost" || first.AsSpan().ContainsAny('.', ':') || first.Any(char.IsAsciiLetterUpper))
            ? (HostOf(first), rest)
            : (HostOf(defaultRegistry?.Authority ?? DockerHub), image.Name);
        if (host == DockerHub && !path.Contains('/', StringComparison.Ordinal)) path = "library/" + path;
        var isLoopback = host.Split(':')[0] == "localhost" || (IPEndPoint.TryParse(host, out var end) && IPAddress.IsLoopback(end.Address));

        // In NAME:TAG@DIGEST only the digest counts.
        return new RemoteImage(
            host, path.Split(':')[0], image.Tag!, isLoopback || (defaultRegistry?.Scheme == "http" && defaultRegistry.Authority == host));
    }

    /// <summary>The registry of an address, which may have a scheme and a path.</summary>
    public static string HostOf(string address) => address.Split("://")[^1].Split('/')[0].ToLowerInvariant() switch
    {
        "index.docker.io" or "registry-1.docker.io" => DockerHub,
        var host => host,
    };
}
