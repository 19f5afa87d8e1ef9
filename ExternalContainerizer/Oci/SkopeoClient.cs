using MesosOrleans.ExternalContainerizer.Docker;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Hosting;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Reads a registry through skopeo, which authenticates, picks this machine's platform and verifies digests.</summary>
internal sealed class SkopeoClient(RemoteImage image, RegistryLogin? login, CancellationToken cancellation)
{
    /// <summary>The manifest or index that the image's tag stands for now.</summary>
    public string ReadManifest() => Run(["inspect", "--raw", .. Options("--"), "docker://" + image.Reference]);

    /// <summary>Downloads into a new OCI layout. The digest keeps a tag that moves meanwhile from changing the result.</summary>
    public void Download(string digest, string layout)
    {
        var source = "docker://" + (image with { Tag = digest }).Reference;
        Run(["copy", "--quiet", "--remove-signatures", .. Options("--src-"), source, "oci:" + layout]);
    }

    // The login goes to standard input, because every user can read a command line.
    private IEnumerable<string> Options(string prefix)
    {
        yield return prefix + (login is null ? "no-creds" : "authfile=/dev/stdin");
        if (image.IsInsecure) yield return prefix + "tls-verify=false";
    }

    private string Run(string[] words)
    {
        var skopeo = RuntimeClient.Find("skopeo")
            ?? throw new ContainerizerException("skopeo is not in PATH: install it, or put the image into the directory of --images");
        var result = ToolClient.Run([skopeo, .. words], login?.ToAuthFile(image.Registry), cancellation, ChildEnvironment.Downloader);
        if (result.ExitCode == 0) return result.Output;

        // skopeo's last line is: time="..." level=fatal msg="REASON"
        var reason = result.Errors.Trim().Split('\n')[^1].Split("msg=", 2)[^1].Replace("\\\"", "'", StringComparison.Ordinal).Trim('"');
        throw new ContainerizerException(reason.Length > 0 ? reason : $"skopeo exited with {result.ExitCode}");
    }
}
