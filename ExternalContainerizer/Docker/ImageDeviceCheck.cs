namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>Applies <see cref="ImageDevices"/> to an image. That reads all of its files, so a clean image is remembered.</summary>
internal sealed class ImageDeviceCheck(DockerEngineClient engine, string workDirectory, ImageDocument image)
{
    private readonly string _marker = Path.Combine(workDirectory, "containerizer", "clean-images", image.Id.Replace(':', '-'));

    public bool HasPassed => File.Exists(_marker);

    /// <summary>Returns what is wrong, or null. The container must exist, and must not have run.</summary>
    public async Task<string?> FindProblem(string containerId, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(containerId);
        var problem = await engine.Export(name, files => Task.FromResult(ImageDevices.FindProblem(files)), cancellation);
        if (problem is not null) return problem;

        Directory.CreateDirectory(Path.GetDirectoryName(_marker)!);
        await File.WriteAllTextAsync(_marker, "", cancellation);
        return null;
    }
}
