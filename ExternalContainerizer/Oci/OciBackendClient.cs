using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Containers of an OCI runtime. Labels and limits are the runtime's and the kernel's; how it ended, the container's monitor puts beside it.</summary>
internal sealed class OciBackendClient(Settings settings, TextWriter log, TimeProvider time) : IBackend, IDisposable
{
    private readonly OciLayout _layout = new(settings.WorkDirectory);
    private readonly ImagePuller _puller = new(settings, log);
    private readonly RuntimeClient _runtime = new(
        RuntimeClient.Find(settings.Runtime) ?? throw new ContainerizerException($"there is no OCI runtime: expected {settings.Runtime ?? "runc or crun in PATH"}; install runc, or give --runtime"),
        new OciLayout(settings.WorkDirectory).State);

    /// <summary>The container that this process has launched.</summary>
    private OciContainerClient? _own;

    public void Dispose() => _own?.Dispose();

    public Task Launch(AdmittedPlan admitted, CancellationToken cancellation)
    {
        var plan = admitted.Plan;
        var bundle = _layout.BundleOf(plan.Id);
        if (Directory.Exists(bundle.Folder)) throw new ContainerizerException($"container '{plan.Id}' is there already");
        _own = new OciContainerClient(_runtime, settings.WorkDirectory, plan.Id, bundle, plan);
        try
        {
            // A plan that cannot run must not cost a download.
            OciSpecRules.Refuse(plan);
            var local = new ImageStore(settings.Images, _layout.Images, log);
            if (!plan.Request.IsPrivileged && plan.Image.Text != settings.DefaultImage) local.RefuseDetours(plan.Image);
            var (root, image) = local.IsLocal(plan.Image) ? local.Find(plan.Image) : _puller.Get(plan, bundle, cancellation);
            string? LinkAt(string path) => new FileInfo(root + path).LinkTarget;
            if ((MemberMounts.Validate(plan, [], LinkAt) ?? HiddenVolumes.Validate(plan, LinkAt)) is { } refusal)
                throw new ContainerizerException(refusal);

            foreach (var warning in ContainerCapabilities.Warnings(plan.Docker)) log.WriteLine(warning);

            using var staging = new Calls.MountStaging(settings.WorkDirectory, plan.Id + ".namespace");
            var mounts = plan.Ids is { } ids ? NamespaceMounts.Make(staging, root, ids, plan.NetworkDirectory) : null;
            var user = BundleStore.Make(bundle, WithSafeGroups(plan, root), root, image, CgroupStore.CountsSwap, mounts);
            FillVolumes(plan, root, bundle);
            VolumeOwnership.GiveShared(plan, user);
            VolumeOwnership.Borrow(plan, user);
            cancellation.ThrowIfCancellationRequested();
            _own.Start();
            if (new FileInfo(bundle.Spec).LinkTarget is not null) EraseCopiedVariables(Path.Combine(_layout.State, plan.Id, "config.json"));
            CgroupOf(plan.Id).SetCpuWeight(plan.Limits.CpuShares);
            cancellation.ThrowIfCancellationRequested();
            return Task.CompletedTask;
        }
        catch
        {
            _own.Dispose();
            Remove(plan.Id);
            throw;
        }
    }

    public bool CopiesOutput(ContainerPlan plan) => false;

    private CgroupStore CgroupOf(string containerId) => new(containerId, _layout.BundleOf(containerId));

    private void FillVolumes(ContainerPlan plan, string root, Bundle bundle)
    {
        foreach (var seed in plan.Seeds)
        {
            var seeder = new VolumeSeeder(plan, seed, settings.WorkDirectory);
            var source = RootPath.Of(root, seed.Target, path => new FileInfo(path).LinkTarget, followsLast: true);
            if (!seeder.IsNeeded) continue;

            // Root reads the image by its paths, which the owner of a plain directory could turn into links meanwhile.
            if (plan.Image.IsRootFilesystem)
            {
                log.WriteLine($"the volume at '{seed.Target}' stays empty, because the image is a directory of the task's user");
                continue;
            }

            using var archive = Directory.Exists(source) ? File.Create(bundle.Folder + "/seed.tar", 0, FileOptions.DeleteOnClose) : null;
            if (archive is not null)
            {
                DirectoryArchive.Write(source!, archive);
                archive.Position = 0;
            }

            seeder.Fill(archive);
        }
    }

    /// <summary>The task chooses its <c>/etc/group</c>, and so what an old runc makes of the groups' numbers.</summary>
    private ContainerPlan WithSafeGroups(ContainerPlan plan, string root)
    {
        if (!plan.GainsNoPrivileges || (plan.Groups.IsEmpty && plan.Devices.Groups.IsEmpty)) return plan;
        if (_runtime.Version().Split(' ') is not ["runc", "version", var version] || !RuncVersion.LooksGroupsUp(version)) return plan;

        if (!plan.Groups.IsEmpty) log.WriteLine($"the task does not get its user's supplementary groups under runc {version}: install 1.3");

        // A GPU may be of no use without its group.
        var isForged = BundleStore.TextOf(root, "etc/group").Split('\n').Any(Docker.ImageGroups.HasNumberAsName);
        return plan with { Groups = [], Devices = isForged ? plan.Devices with { Groups = [] } : plan.Devices };
    }

    public async Task<Ending> AwaitEnd(string containerId, CancellationToken cancellation)
    {
        var bundle = _layout.BundleOf(containerId);
        await AwaitMonitor(containerId, cancellation);
        // Its monitor was killed, or the machine was restarted: the runtime knows whether it still runs, and nobody how it ends.
        if (BundleStore.ExitOf(bundle) is null && _runtime.Find(containerId, out _) is { Status: not "stopped" } state) await AwaitProcess(state.Pid, cancellation);
        var cgroup = CgroupOf(containerId);
        var (isOom, limit) = (cgroup.OomKilled, cgroup.MemoryLimit);
        // Last: what was removed meanwhile is no end.
        if (BundleStore.ExitOf(bundle) is { } status) return new Ending(status, isOom, limit);
        return _runtime.Find(containerId, out var complaint) is not null
            ? new Ending(null, isOom, limit, "the exit status is unknown: its monitor was killed, or the machine restarted")
            : throw new ContainerizerException($"container '{containerId}' is not there: {complaint}");
    }

    public Task Signal(string containerId, int signal, CancellationToken cancellation)
    {
        if (BundleStore.ExitOf(_layout.BundleOf(containerId)) is null) _runtime.Kill(containerId, signal);
        return Task.CompletedTask;
    }

    public Task Stop(string containerId, CancellationToken cancellation)
    {
        var file = _layout.BundleOf(containerId).StopSignal;
        return Signal(containerId, File.Exists(file) ? StopSignal.Parse(File.ReadAllText(file)) : Native.SigTerm, cancellation);
    }

    public Task Update(string containerId, ContainerLimits limits, CancellationToken cancellation)
    {
        _runtime.Update(containerId, limits, CgroupStore.CountsSwap);
        CgroupOf(containerId).SetCpuWeight(limits.CpuShares);
        if (limits.CpuQuotaMicroseconds is null) CgroupOf(containerId).RemoveCpuQuota();
        return Task.CompletedTask;
    }

    public Task<ResourceStatistics> Usage(string containerId, CancellationToken cancellation) =>
        Task.FromResult(CgroupOf(containerId).Usage(time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0));

    public async Task Remove(string containerId, CancellationToken cancellation)
    {
        // Its monitor writes down how it ends, among what is removed here.
        if (MonitorSocket.FindProcess(settings.WorkDirectory, containerId) is not null)
        {
            _runtime.Kill(containerId, Native.SigKill);
            await AwaitMonitor(containerId, cancellation);
        }

        Remove(containerId);
        _puller.Prune();
    }

    public Task<IReadOnlyList<string>> List(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<string>>([.. Started()]);

    /// <summary>
    /// Bundles without a started container, and containers that were made only: a launch, or a removal, was killed between its steps. A launch whose monitor is there is still at work, and is broken off by its monitor when it
    /// hears nothing.
    /// </summary>
    public Task Recover(CancellationToken cancellation)
    {
        // In this order: what a monitor that is gone has started, the runtime lists.
        var known = Bundles().Union(_runtime.List().Select(state => state.Id)).Union(MonitorSocket.Containers(settings.WorkDirectory));
        var left = known.Where(id => MonitorSocket.FindProcess(settings.WorkDirectory, id) is null).ToArray();
        foreach (var id in left.Except(Started())) Remove(id);
        _puller.Prune();
        return Task.CompletedTask;
    }

    /// <summary>crun copies the spec into its state. It does not need the variables again.</summary>
    private static void EraseCopiedVariables(string copy)
    {
        if (!File.Exists(copy)) return;
        var spec = System.Text.Json.Nodes.JsonNode.Parse(File.ReadAllText(copy))!;
        spec["process"]!["env"]!.AsArray().Clear();
        File.WriteAllText(copy, spec.ToJsonString());
    }

    private Task AwaitMonitor(string containerId, CancellationToken cancellation)
    {
        if (_own?.Id != containerId) return MonitorSocket.AwaitEnd(settings.WorkDirectory, containerId, cancellation);
        // This process has nothing else to do: a thread for it would be one more beside each container.
        _own.Follow();
        return Task.CompletedTask;
    }

    private IEnumerable<string> Started() => _runtime.List().Where(state => state.IsStarted).Select(state => state.Id);

    private void Remove(string containerId)
    {
        _runtime.Delete(containerId);
        BundleStore.Remove(_layout.BundleOf(containerId));
        MonitorSocket.Remove(settings.WorkDirectory, containerId);
    }

    private IEnumerable<string> Bundles() => Directory.Exists(_layout.Bundles) ? Directory.GetDirectories(_layout.Bundles).Select(folder => Path.GetFileName(folder)) : [];

    private static unsafe Task AwaitProcess(int pid, CancellationToken cancellation) => Task.Run(
        () =>
        {
            const int untilNextLook = 500;
            var process = Native.PidfdOpen(pid);
            var end = new Native.PollFd { Fd = process, Events = Native.PollIn };
            while (process >= 0 && !cancellation.IsCancellationRequested && Native.poll(&end, 1, untilNextLook) <= 0)
            {
            }

            if (process >= 0) Native.close(process);
            cancellation.ThrowIfCancellationRequested();
        },
        cancellation);
}
