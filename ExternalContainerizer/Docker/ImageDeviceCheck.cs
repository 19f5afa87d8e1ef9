using System.Net;
using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>Applies <see cref="ImageDevices"/> to an image. That reads all of its files, so a clean image is remembered.</summary>
internal sealed class ImageDeviceCheck(DockerEngineClient engine, string workDirectory, ImageDocument image)
{
    private readonly string _marker = Path.Combine(workDirectory, "containerizer", "clean-images", image.Id.Replace(':', '-'));

    public bool HasPassed => File.Exists(_marker);

    /// <summary>Returns what is wrong, or null. The plan's container must exist without its volumes.</summary>
    public async Task<string?> FindProblem(ContainerPlan plan, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(plan.Id);
        var whole = await engine.Export(name, files => ImageDevices.Examine(files, isRoot: true, cancellation), cancellation);
        if (whole.Problem is not null) return whole.Problem;
        if (whole.HasCovered) return await FindInVolumes(name, plan, cancellation);

        Directory.CreateDirectory(Path.GetDirectoryName(_marker)!);
        await File.WriteAllTextAsync(_marker, "", cancellation);
        return null;
    }

    /// <summary>The engine fills a new volume with what the image has at its path, which may be a link to <c>/dev</c>.</summary>
    private async Task<string?> FindInVolumes(string name, ContainerPlan plan, CancellationToken cancellation)
    {
        var anonymous = plan.Volumes.Where(volume => volume.Source is null).Select(volume => volume.Target);
        var named = plan.Docker.Volumes.Select(volume => volume.Target);
        foreach (var path in anonymous.Concat(named).Concat(image.Config?.Volumes?.Keys ?? []))
        {
            try
            {
                var found = await engine.ReadArchive(
                    name, path + "/.", files => ImageDevices.Examine(files, isRoot: false, cancellation), cancellation);
                if (found.Problem is not null) return found.Problem;
            }
            catch (DockerRefusalException e) when (e.Code == HttpStatusCode.NotFound)
            {
                // The volume starts empty, unless it is the container that is missing, in which case this throws.
                await engine.Inspect(name, cancellation);
            }
        }

        return null;
    }
}
