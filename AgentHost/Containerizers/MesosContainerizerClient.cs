using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Launcher;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>The containerizer <c>mesos</c>: each command under a launcher, isolated as <c>--isolation</c> says (section 16 of the rules).</summary>
/// <param name="launcher">Starts launchers.</param>
/// <param name="isolators">In the order in which they prepare and clean up.</param>
/// <param name="fetcher">Fetches URIs.</param>
/// <param name="monitor">Is told of every container.</param>
/// <param name="time">For statistics.</param>
/// <param name="slice">Takes the commands that outlive the agent.</param>
/// <param name="walls">Says what a team's command may see.</param>
/// <param name="spawners">Start the launchers of teams.</param>
internal sealed class MesosContainerizerClient(
    SpareLaunchersService launcher, IsolatorSet isolators, IFetcher fetcher, ContainerMonitorService monitor, TimeProvider time,
    SystemdSlice? slice = null, Teams.TeamWalls? walls = null, Teams.TeamSpawners? spawners = null) : IContainerizer
{
    public async Task<IContainer> Launch(ContainerSpec spec, CancellationToken cancel)
    {
        if (spec.Command.Length == 0)
            throw new ContainerizerException("the command is empty: set its 'value', or use an image that has an entry point");
        var account = ContainerUserClient.AccountOf(spec);
        var isolations = ImmutableArray.CreateBuilder<IIsolation>(isolators.All.Length);
        LaunchedTask? task = null;
        try
        {
            foreach (var isolator in IsolatorsOf(spec)) isolations.Add(isolator.Prepare(spec));
            await Fetch(spec, account, cancel);
            if (account is not null) VolumeReach.Demand(spec.PersistentVolumes, account);
            var launch = LaunchOf(spec, account, isolations) with { Walls = walls?.Of(spec, account) };
            if (launch.Walls is not null) launch = launch with { Route = spawners?.RouteOf(account!.Team!.FirstId, spec.Id) };
            if (spec.Logs is { } logs) launch = WithRotation(launch, logs.For(spec.Environment), spec.RunsGroups);
            if (spec.Checkpoint && slice is not null) launch = launch with { Isolation = slice.AddTo(launch.Isolation) };
            task = launcher.Launch(launch);
            var pid = await task.Started.WaitAsync(cancel);
            return Monitored(spec, new(spec, pid, task, isolations.ToImmutable(), time) { Slice = spec.Checkpoint ? slice : null });
        }
        catch (Exception e)
        {
            if (task is not null) await End(task);
            foreach (var isolation in isolations) await isolation.CleanUp();
            if (e is LaunchFailedException or IsolatorException or FetchException) throw new ContainerizerException(e.Message, e);
            throw;
        }
    }

    public async Task<IReadOnlyDictionary<ContainerId, IContainer>> Recover(IReadOnlyCollection<ContainerSpec> known, CancellationToken cancel)
    {
        var containers = new Dictionary<ContainerId, IContainer>(known.Count);
        foreach (var spec in known)
        {
            if (spec.RunDirectory is not { } directory) throw new ArgumentException($"container {spec.Id.Value} has no run directory", nameof(known));
            var task = await TaskLauncherClient.Attach(new RunDirectory(directory), cancel);
            await Task.WhenAny(task.Started, task.Exited);
            var pid = task.Started.IsCompletedSuccessfully ? await task.Started : 0;

            // A launcher also names a command that has ended, whose ID may be another task's by now.
            var recorded = new RunDirectory(directory).Command;
            if (File.Exists(recorded) && LauncherStatusStore.LivingProcess(recorded) != pid) pid = 0;

            // A parent comes before its children.
            var own = spec is { SharesCgroups: true, Parent: { } id } && containers.GetValueOrDefault(id) is MesosContainer parent
                ? spec with { ParentCgroups = parent.Memberships }
                : spec;
            ImmutableArray<IIsolation> isolations = [.. IsolatorsOf(own).Select(isolator => isolator.Recover(own))];
            containers.Add(spec.Id, Monitored(spec, new MesosContainer(spec, pid, task, isolations, time) { Slice = slice }));
        }

        var ids = containers.Keys.ToHashSet();
        foreach (var isolator in isolators.All) await isolator.CleanUpAllBut(ids);
        return containers;
    }

    private ImmutableArray<IIsolator> IsolatorsOf(ContainerSpec spec) => (spec.TeamCgroup?.Isolators ?? isolators).Of(spec);

    private MesosContainer Monitored(ContainerSpec spec, MesosContainer container)
    {
        monitor.Add(spec, container);
        return container;
    }

    private async Task Fetch(ContainerSpec spec, UserAccount? account, CancellationToken cancel)
    {
        if (spec.Uris.Length > 0)
        {
            await fetcher.Fetch(new FetchRequest { Uris = spec.Uris, Directory = spec.Directory, Account = account }, cancel);
        }
        else if (account is not null)
        {
            SandboxStore.Give(spec.Directory, account);
        }
    }

    private static LaunchSpec LaunchOf(ContainerSpec spec, UserAccount? account, IEnumerable<IIsolation> isolations) => new()
    {
        Admission = spec.DemandAdmission(),
        Argv = spec.Arguments is { } arguments ? [spec.Command, .. arguments.Skip(1)] : ["/bin/sh", "-c", spec.Command],
        Argv0 = spec.Arguments?.FirstOrDefault(),
        IsHelper = spec.Arguments is not null && (spec.Command == ContainerizerHosting.ExecutorPath || spec.Setup?.Helper is not null),
        EndsItsChildren = spec.Setup?.Helper is not null,
        Environment = LoginVariables.Add(spec.Environment, account, spec.Directory),
        WorkingDirectory = spec.Directory,
        StdoutPath = SandboxPath.OutputName,
        StderrPath = SandboxPath.ErrorsName,
        HasInput = spec.Container?.TtyInfo is not null,
        RunDirectory = spec is { Checkpoint: true, RunDirectory: { } run } ? new RunDirectory(run) : null,
        RecoveryTimeout = spec.RecoveryTimeout,
        Grace = spec.Grace ?? MesosContainer.Grace,
        Account = account is null ? null : account with { Groups = account.Groups.AddRange(spec.Devices?.Groups ?? []) },
        Network = spec.Network,
        Rlimits = Rlimit.Of(spec.Container),
        Isolation = isolations.Aggregate(LaunchIsolation.None, (all, isolation) => all.With(isolation.Launch)),
    };

    private static LaunchSpec WithRotation(LaunchSpec launch, LogRotation rotation, bool runsGroups) => launch with
    {
        Rotation = rotation,
        Environment = runsGroups
            ? new Dictionary<string, string>(launch.Environment) { [LogRotation.Variable] = rotation.ToString() }
            : launch.Environment,
    };

    /// <summary>Of what does not start, or is not wanted any more, the launcher ends what there is.</summary>
    private static async Task End(LaunchedTask task)
    {
        task.Kill(TimeSpan.Zero);
        task.Dispose();
        await task.Exited;
    }
}
