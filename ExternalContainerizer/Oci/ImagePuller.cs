using System.Text.Json;
using MesosOrleans.ExternalContainerizer.Docker;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Finds an image in the store, or pulls it. Launches that need the same image wait for one download.</summary>
internal sealed class ImagePuller(Settings settings, TextWriter log)
{
    // A directory of its own keeps the store apart from what Mesos has left in --docker_store_dir.
    private readonly string _folder = Path.Combine(settings.StoreDirectory ?? new OciLayout(settings.WorkDirectory).Top, "pulled-v1");

    public (string Root, OciImageConfig Config) Get(ContainerPlan plan, Bundle bundle, CancellationToken cancellation)
    {
        var image = RemoteImage.Of(plan.Image, settings.DefaultRegistry);
        try
        {
            using var store = Open();
            var name = Sha256(image.Reference);
            var known = plan.ForcePull ? null : store.Resolve(name);
            if (known is not null && store.AccessTo(known, name).Allows(plan) && UseIfStored(known) is { Root: not null } found)
                return found;

            var login = RegistryCredentialStore.Find(image.Registry, plan, settings, log);
            var registry = new SkopeoClient(image, login, cancellation);
            var digest = "sha256:" + Sha256(registry.ReadManifest());
            if (image.IsDigest && image.Tag != digest)
                throw new ContainerizerException($"the registry sent a manifest with another digest, {digest}");

            // A registry can pass other layers off under a digest, so its images never stand in for those of another.
            var id = Sha256($"{image.Registry}@{digest}");

            // The answer has proved the login. Only a forced pull moves the tag, also for the image's other users.
            if (known is not null && UseIfStored(known) is { Root: not null } proved)
            {
                store.AccessTo(known, name).Record(plan, hasUsedLogin: login is not null);
                return proved;
            }

            return store.Locked(id, () =>
            {
                if (!store.Contains(id))
                {
                    log.WriteLine($"pulling {image.Reference}");
                    Pull(store, registry, id, digest);
                }

                store.SetName(name, id);
                store.AccessTo(id, name).Record(plan, hasUsedLogin: login is not null);
                return store.Use(id, bundle);
            }, cancellation);

            (string Root, OciImageConfig Config) UseIfStored(string stored) =>
                store.Locked(stored, () => store.Contains(stored) ? store.Use(stored, bundle) : default, cancellation);
        }
        catch (Exception e) when (e is ContainerizerException or IOException or UnauthorizedAccessException or JsonException)
        {
            var advice = RegistryCredentialStore.AdviceFor(plan);
            throw new ContainerizerException($"image '{image.Reference}' cannot be pulled: {e.Message}{advice}", e);
        }
    }

    /// <summary>Removes unused images if the disk is too full. A failure is only logged.</summary>
    public void Prune()
    {
        if (!Directory.Exists(_folder)) return;
        try
        {
            using var store = Open();
            store.Prune(settings.DiskHeadroom);
        }
        catch (Exception e) when (e is ContainerizerException or IOException or UnauthorizedAccessException)
        {
            log.WriteLine($"unused images cannot be removed: {e.Message}");
        }
    }

    /// <summary>Removes all unused images but those in <c>MESOS_KEPT_IMAGE_0</c> and so on.</summary>
    public void PruneAllBut(Func<string, string?> variable)
    {
        if (settings.ChosenBackend == BackendKind.Docker)
            throw new ContainerizerException("the Docker engine keeps its own images: use 'docker image prune'");
        var kept = Enumerable.Range(0, int.MaxValue).Select(index => variable($"MESOS_KEPT_IMAGE_{index}"))
            .TakeWhile(text => text is not null).Select(text => ImageName.Parse(text!)).Where(name => name is { Path: null })
            .Select(name => Sha256(RemoteImage.Of(name!, settings.DefaultRegistry).Reference)).ToList();
        if (!Directory.Exists(_folder)) return;
        using var store = Open();
        store.Prune(headroom: 1, kept.Select(store.Resolve).OfType<string>().ToHashSet());
    }

    private PulledImageStore Open()
    {
        // Whoever owns a directory above the store could replace the store.
        for (var above = settings.StoreDirectory; above is not null; above = Path.GetDirectoryName(above))
        {
            if (Directory.Exists(above) && !FileOwner.Of(above).IsRoot)
                throw new ContainerizerException($"{above} does not belong to root: change its owner, or --docker_store_dir");
        }

        return new PulledImageStore(_folder);
    }

    private void Pull(PulledImageStore store, SkopeoClient registry, string id, string digest)
    {
        store.Prune(settings.DiskHeadroom);
        try
        {
            store.Add(id, Build);
        }
        catch (Exception e) when (e.Message.Contains("no space left on device", StringComparison.OrdinalIgnoreCase))
        {
            if (!store.Prune(headroom: 1)) throw;
            log.WriteLine("the disk is full: removed all unused images, and pulling again");
            store.Add(id, Build);
        }

        (string, OciImageConfig) Build(string scratch)
        {
            // skopeo would take what follows a colon for a tag, and write to the path before it.
            if (scratch.Contains(':', StringComparison.Ordinal))
                throw new ContainerizerException($"{_folder} has a colon: give --docker_store_dir a path without one");
            var layout = scratch + "/layout";
            registry.Download(digest, layout);
            var unpacked = new ImageStore(scratch, scratch, TextWriter.Null).Find(ImageName.Parse(layout)!);
            Directory.Delete(layout, recursive: true);
            return unpacked;
        }
    }

    // The static program cannot load a cryptographic library.
    private static string Sha256(string text) => ToolClient.Run(["sha256sum"], text, CancellationToken.None) switch
    {
        { ExitCode: 0 } result => result.Output.Split(' ')[0],
        var failed => throw new ContainerizerException($"sha256sum failed: {failed.Errors.Trim()}"),
    };
}
