using System.Globalization;
using System.Net;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>Containers of Docker's engine. All state is the engine's: it keeps labels, limits and the exit status until the container is removed.</summary>
internal sealed class DockerBackendClient(Settings settings, ProgramFile self, TextWriter log, TimeProvider time) : IBackend, IDisposable
{
    /// <summary>Between attempts to reach an engine that is being restarted.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    /// <summary>The engine hears of the kernel's kill beside the end, and on a busy machine after it, or never (<see cref="KernelLog"/>).</summary>
    private static readonly TimeSpan OomLate = TimeSpan.FromSeconds(1);

    private const int Killed = 137;

    private readonly DockerEngineClient _engine = new(settings.DockerSocket);

    private Task<string?>? _copying;

    public void Dispose() => _engine.Dispose();

    public async Task Launch(AdmittedPlan admitted, CancellationToken cancellation)
    {
        var plan = admitted.Plan;
        var image = await Image(plan, cancellation);
        if (plan.GainsNoPrivileges) await RefuseDeviceNodes(plan, image, cancellation);

        if (plan.GainsNoPrivileges || HiddenVolumes.Concerns(plan))
            plan = await Examine(plan, image, () => CheckMounts(plan, image, cancellation), cancellation);

        var seeds = plan.Seeds.RemoveAll(seed => !new VolumeSeeder(plan, seed, settings.WorkDirectory).IsNeeded);
        if (!seeds.IsEmpty) await Examine(plan, image, () => FillVolumes(plan, seeds, cancellation), cancellation);

        var name = DockerRequest.NameOf(plan.Id);
        var entry = self.RunsInImages ? self.Path : null;
        var request = DockerRequest.Of(plan, image.Config ?? new ImageConfig(), entry);
        if (entry is not null) request = SecretVariables.Withhold(request, plan);

        // The tag may move to another image after the check.
        if (plan.GainsNoPrivileges) request = request with { Image = image.Id };
        await Asked(() => _engine.Create(name, request, cancellation), $"container '{plan.Id}' cannot be created");
        try
        {
            // Who runs as the task's user owns the sandbox.
            if (!plan.GainsNoPrivileges && (plan.User ?? image.Config?.User) is { Length: > 0 } user)
            {
                // The engine mounts the volumes for this read, so their faults show here first.
                var accounts = await Asked(
                    () => _engine.ReadFile(name, "/etc/passwd", cancellation), $"container '{plan.Id}' cannot be prepared");
                var uid = AccountText.Find(user.Split(':')[0], accounts, "").User.Uid;
                SandboxAccess.Admit(plan.Directory, uid);
                VolumeOwnership.Give(plan, uid);
            }

            if (CopiesOutput(plan))
                _copying = AttachedOutput.Copy(await Asked(() => _engine.Attach(name, cancellation), $"container '{plan.Id}'"), plan);
            if (_copying is { IsFaulted: true }) await _copying;
            cancellation.ThrowIfCancellationRequested();
            await Asked(() => _engine.Start(name, cancellation), $"container '{plan.Id}' cannot be started");
        }
        catch
        {
            await Delete(name, CancellationToken.None);
            throw;
        }
    }

    public bool CopiesOutput(ContainerPlan plan) => DockerRequest.IsAttached(plan, self.RunsInImages ? self.Path : null);

    public async Task<Ending> AwaitEnd(string containerId, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(containerId);

        // The copy ignores cancellation, because it must go on while the agent is down.
        if (_copying is not null && (await _copying ?? await FindCut(name)) is { } cause) throw new OutputCutException(cause);

        while (true)
        {
            try
            {
                await _engine.AwaitEnd(name, cancellation);
                var container = await _engine.Inspect(name, cancellation);
                var (state, memory) = (container.State, container.HostConfig.Memory);
                if (state.Status is "exited" or "dead")
                    return new Ending(Ending.StatusOf(state.ExitCode), await IsOom(name, container, cancellation), memory, state.ExitCode == EnterProgram.NoOutput ? $"the command could not be started: {NoOutput(state)}" : "");
            }
            catch (DockerRefusalException e) when (e.Code == HttpStatusCode.NotFound)
            {
                throw new ContainerizerException($"container '{containerId}' is not there: {e.Message}", e);
            }
            catch (Exception e) when (e is HttpRequestException or IOException)
            {
                // The engine is restarted; what ran under it is there again when it is.
                await log.WriteLineAsync($"the engine at {settings.DockerSocket} is unreachable: {e.Message}", cancellation);
            }

            await Task.Delay(Pause, time, cancellation);
        }
    }

    /// <summary>
    /// Returns why the stream of output has closed, or null if the container's end did that. An engine that stops closes it in the same
    /// way. Attaching again would silently leave out what a container under <c>live-restore</c> has written meanwhile.
    /// </summary>
    private async Task<string?> FindCut(string name)
    {
        try
        {
            if (!await Runs()) return null;

            // The engine may close the stream just before it records the end.
            await Task.Delay(Pause, time, CancellationToken.None);
            return await Runs() ? "Docker's engine has closed the stream" : null;
        }
        catch (DockerRefusalException e) when (e.Code == HttpStatusCode.NotFound)
        {
            return null;
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return "Docker's engine has stopped";
        }

        async Task<bool> Runs() => (await _engine.Inspect(name, CancellationToken.None)).State.Status is "running" or "paused";
    }

    /// <summary>The engine shows an image's files only in a container, so this creates one without volumes, which never starts.</summary>
    private async Task<T> Examine<T>(ContainerPlan plan, ImageDocument image, Func<Task<T>> read, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(plan.Id);
        var bare = new ContainerPlan
        {
            Id = plan.Id,
            Directory = plan.Directory,
            Request = plan.Request,
            Image = plan.Image,
            Limits = plan.Limits,
            Labels = plan.Labels,
            Entrypoint = ["/"],
            Network = "none",
        };
        var request = DockerRequest.Of(bare, new ImageConfig(), self: null) with { Image = image.Id };
        await Asked(() => _engine.Create(name, request, cancellation), $"container '{plan.Id}' cannot be created");
        try
        {
            return await read();
        }
        finally
        {
            await Delete(name, CancellationToken.None);
        }
    }

    private async Task<bool> FillVolumes(ContainerPlan plan, IEnumerable<VolumeSeed> seeds, CancellationToken cancellation)
    {
        foreach (var seed in seeds)
        {
            await Asked(() => FillVolume(plan, seed, cancellation), $"the directory '{seed.Target}' of the image cannot be read");
        }

        return true;
    }

    private async Task<bool> FillVolume(ContainerPlan plan, VolumeSeed seed, CancellationToken cancellation)
    {
        try
        {
            // The dot makes the engine follow a link at the end of the path.
            return await _engine.ReadArchive(DockerRequest.NameOf(plan.Id), seed.Target + "/.", Fill, cancellation);
        }
        catch (DockerRefusalException e) when (e.Code == HttpStatusCode.NotFound)
        {
            return await Fill(null);
        }

        Task<bool> Fill(Stream? archive)
        {
            new VolumeSeeder(plan, seed, settings.WorkDirectory).Fill(archive);
            return Task.FromResult(true);
        }
    }

    private async Task RefuseDeviceNodes(ContainerPlan plan, ImageDocument image, CancellationToken cancellation)
    {
        var check = new ImageDeviceCheck(_engine, settings.WorkDirectory, image);
        if (check.HasPassed) return;

        var subject = $"the files of image '{plan.Image.Text}' cannot be read";
        var problem = await Examine(plan, image, () => Asked(() => check.FindProblem(plan.Id, cancellation), subject), cancellation);
        if (problem is not null)
            throw new ContainerizerException($"image '{plan.Image.Text}' has {problem}, so only root may run it: remove that");
    }

    /// <summary>Returns the plan without the groups that the image could forge.</summary>
    private async Task<ContainerPlan> CheckMounts(ContainerPlan plan, ImageDocument image, CancellationToken cancellation)
    {
        var ofImage = image.Config?.Volumes?.Keys ?? [];
        var refusal = await WithLinks(
            plan, links => MemberMounts.Validate(plan, ofImage, links) ?? HiddenVolumes.Validate(plan, links), cancellation);
        if (refusal is not null) throw new ContainerizerException(refusal);
        if (!plan.GainsNoPrivileges) return plan;

        var mountsAreSafe = await WithLinks(plan, links => MountedGroups.AreTrustworthy(plan, links), cancellation);
        if (mountsAreSafe && await SeesTrustworthyGroups(plan, cancellation)) return plan;

        await RefuseForgedGroups(cancellation);
        if (plan.Groups.IsEmpty && plan.Devices.Groups.IsEmpty) return plan;

        await log.WriteLineAsync(
            "the task gets no supplementary groups: its /etc/group is not root's alone, or has a number as a name", cancellation);
        return plan with { Groups = [], Devices = plan.Devices with { Groups = [] } };
    }

    /// <summary>A rule cannot wait for the engine, so it runs again with each link that it has asked for.</summary>
    private async Task<T> WithLinks<T>(ContainerPlan plan, Func<Func<string, string?>, T> rule, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(plan.Id);
        Dictionary<string, string?> links = [];
        while (true)
        {
            List<string> asked = [];
            var result = rule(path =>
            {
                asked.Add(path);
                return links.GetValueOrDefault(path);
            });
            if (asked.Find(path => !links.ContainsKey(path)) is not { } unknown) return result;

            links[unknown] = await Asked(() => _engine.ReadLink(name, unknown, cancellation), $"the image's {unknown} cannot be read");
        }
    }

    /// <summary>The engine adds the primary group to the supplementary ones, so it is not enough to leave the others out.</summary>
    private async Task RefuseForgedGroups(CancellationToken cancellation)
    {
        var versions = await Asked(() => _engine.Versions(cancellation), "the engine's version cannot be read");
        if (versions.Components?.FirstOrDefault(one => one.Name == "runc") is not { } runc) return;
        if (!RuncVersion.LooksGroupsUp(runc.Version)) return;

        throw new ContainerizerException($"the container's /etc/group could give the task another group under runc {runc.Version}: "
            + "/etc and /etc/group must not be links, only root may write to them, and no group may have a number as its name. "
            + "Change the image or its volumes, or install runc 1.3");
    }

    /// <summary>Reads the <c>/etc</c> of the container that <see cref="Examine"/> has created.</summary>
    private Task<bool> SeesTrustworthyGroups(ContainerPlan plan, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(plan.Id);
        var uid = uint.Parse(plan.User!.Split(':')[0], CultureInfo.InvariantCulture);
        return Asked(
            () => _engine.ReadArchive(name, "/etc", etc => ImageGroups.AreTrustworthy(etc, uid, cancellation), cancellation),
            $"the /etc of image '{plan.Image.Text}' cannot be read");
    }

    private async Task<bool> IsOom(string name, ContainerDocument ended, CancellationToken cancellation)
    {
        if (ended.State.OomKilled || ended is not { State.ExitCode: Killed, HostConfig.Memory: > 0 }) return ended.State.OomKilled;
        if (KernelLog.HasKillIn(ended.Id)) return true;
        await Task.Delay(OomLate, time, cancellation);
        try
        {
            return (await _engine.Inspect(name, cancellation)).State.OomKilled;
        }
        catch (DockerRefusalException e) when (e.Code == HttpStatusCode.NotFound)
        {
            // It was destroyed.
            return false;
        }
    }

    public Task Stop(string containerId, CancellationToken cancellation) => Kill(containerId, null, cancellation);

    public Task Signal(string containerId, int signal, CancellationToken cancellation) =>
        Kill(containerId, signal.ToString(CultureInfo.InvariantCulture), cancellation);

    private async Task Kill(string containerId, string? signal, CancellationToken cancellation)
    {
        try
        {
            var name = DockerRequest.NameOf(containerId);
            signal ??= (await _engine.Inspect(name, cancellation)).Config.StopSignal is { Length: > 0 } own ? own : "15";
            await _engine.Signal(name, Uri.EscapeDataString(signal), cancellation);
        }
        catch (DockerRefusalException e) when (e.Code is HttpStatusCode.Conflict or HttpStatusCode.NotFound)
        {
            // It does not run.
        }
    }

    public Task Update(string containerId, ContainerLimits limits, CancellationToken cancellation)
    {
        // The engine keeps a quota that an update does not name.
        var config = DockerRequest.LimitsOf(limits) with { CpuQuota = limits.CpuQuotaMicroseconds ?? -1 };
        var name = DockerRequest.NameOf(containerId);
        return Asked(() => _engine.Update(name, config, cancellation), $"the limits of container '{containerId}' cannot be changed");
    }

    public async Task<ResourceStatistics> Usage(string containerId, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(containerId);
        var stats = _engine.Stats(name, cancellation);
        var container = await Asked(() => _engine.Inspect(name, cancellation), $"container '{containerId}'");
        return DockerStatistics.Of(await Asked(() => stats, $"container '{containerId}'"), container.HostConfig, time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0);
    }

    public async Task Remove(string containerId, CancellationToken cancellation)
    {
        var name = DockerRequest.NameOf(containerId);
        if (settings.DockerRemoveDelay == TimeSpan.Zero)
        {
            await Delete(name, cancellation);
            return;
        }

        try
        {
            await Signal(containerId, Launcher.Native.SigKill, cancellation);
            await _engine.AwaitEnd(name, cancellation);
            await _engine.Rename(name, RetainedName.Of(name, time.GetUtcNow() + settings.DockerRemoveDelay), cancellation);
        }
        catch (DockerRefusalException)
        {
            // The container is gone already, or cannot be kept. In either case it must not run on.
            await Delete(name, cancellation);
        }

        foreach (var container in (await Own(cancellation)).Where(IsExpired)) await Delete(container.Id, cancellation);
    }

    private bool IsExpired(ContainerEntry container) => RetainedName.ExpiryOf(container) < time.GetUtcNow().ToUnixTimeSeconds();

    private async Task Delete(string name, CancellationToken cancellation)
    {
        try
        {
            await _engine.Remove(name, cancellation);
        }
        catch (DockerRefusalException e) when (e.Code is HttpStatusCode.NotFound or HttpStatusCode.Conflict)
        {
            // It is gone, or somebody else is at it.
        }
    }

    public async Task<IReadOnlyList<string>> List(CancellationToken cancellation) =>
        [.. (await Own(cancellation)).Where(one => one.State != "created" && RetainedName.ExpiryOf(one) is null).Select(IdOf)];

    /// <summary>A launch that is still at work with one of these finds it gone, and fails.</summary>
    public async Task Recover(CancellationToken cancellation)
    {
        foreach (var container in (await Own(cancellation)).Where(container => container.State == "created" || IsExpired(container)))
            await Delete(container.Id, cancellation);
    }

    private static string IdOf(ContainerEntry container) => container.Labels![ContainerLabels.ContainerId];

    private static string NoOutput(ContainerState state) =>
        state.Error is { Length: > 0 } error ? error : "its user could not open the sandbox's stdout and stderr";

    private Task<ContainerEntry[]> Own(CancellationToken cancellation) =>
        Asked(() => _engine.List(ContainerLabels.WorkDirectory, settings.WorkDirectory, cancellation), "containers cannot be listed");

    private async Task<ImageDocument> Image(ContainerPlan plan, CancellationToken cancellation)
    {
        var reference = plan.Image.Reference
            ?? throw new ContainerizerException($"image '{plan.Image.Text}': Docker takes names only, such as docker:///ubuntu:14.04; use --backend=oci for folders");
        var found = await Asked(() => _engine.FindImage(reference, cancellation), $"image '{reference}'");
        if (found is not null && !plan.ForcePull && (!Directory.Exists(AccessFolderOf(found)) || AccessTo(found).Allows(plan)))
            return found;
        await log.WriteLineAsync($"pulling {reference}", cancellation);
        var credentials = RegistryCredentialStore.Find(RemoteImage.Of(plan.Image).Registry, plan, settings, log);
        await Asked(() => _engine.Pull(plan.Image, credentials?.ToHeader(), log.WriteLine, cancellation),
            $"image '{reference}' cannot be pulled");
        var pulled = await Asked(() => _engine.FindImage(reference, cancellation), $"image '{reference}'")
            ?? throw new ContainerizerException($"image '{reference}' disappeared after it was pulled; launch the task again");
        if (credentials is not null || Directory.Exists(AccessFolderOf(pulled))) AccessTo(pulled).Record(plan, credentials is not null);

        return pulled;
    }

    /// <summary>It exists once the image has been pulled with a login. What an operator has put into the engine is for everybody.</summary>
    private string AccessFolderOf(ImageDocument image) => Path.Combine(settings.WorkDirectory, "containerizer", "access", image.Id);

    private ImageAccess AccessTo(ImageDocument image) => new(AccessFolderOf(image) + "/");

    private async Task Asked(Func<Task> call, string subject) => await Asked(
        async () =>
        {
            await call();
            return true;
        },
        subject);

    private async Task<T> Asked<T>(Func<Task<T>> call, string subject)
    {
        try
        {
            return await call();
        }
        catch (DockerRefusalException e)
        {
            throw new ContainerizerException($"{subject}: {e.Message}", e);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            throw new ContainerizerException($"{subject}: the engine at {settings.DockerSocket} cannot be reached ({e.Message}); does dockerd run, and may this user use it?", e);
        }
    }
}
