using System.Collections.Concurrent;
using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Puts each container of a team into the team's cgroup, and keeps that one's memory ceiling and ports up to date.</summary>
/// <param name="isolators">The agent's, with cgroups.</param>
/// <param name="ports">Says which ports are closed.</param>
/// <param name="agentMem">The megabytes that the agent offers.</param>
/// <param name="maxProcesses"><c>--max_team_processes</c>.</param>
/// <param name="log">Is told once of each wall that this machine lacks.</param>
internal sealed partial class TeamLimits(IsolatorSet isolators, TeamPorts ports, double agentMem, int maxProcesses, ILogger<TeamLimits> log)
    : IContainerAttachment, IDisposable
{
    /// <summary>The lowest limit that a container gets.</summary>
    private const double MinMem = 32;

    private readonly Lock _gate = new();
    private readonly Dictionary<string, TeamCgroup> _cgroups = [];
    private readonly ConcurrentDictionary<ContainerId, TeamContainer> _containers = new();
    private readonly HashSet<string> _warnings = [];

    /// <summary>Until then a team's containers are not all known, and its filter stays as the former agent left it.</summary>
    private volatile bool _hasRecovered;

    /// <summary>Whether <see cref="Running"/> has the containers of the former agent.</summary>
    public bool HasRecovered => _hasRecovered;

    public IEnumerable<TeamContainer> Running => _containers.Select(one => one.Value);

    /// <summary>Containers that have ended, until <see cref="TeamDiskService"/> takes them.</summary>
    public ConcurrentQueue<TeamContainer> Ended { get; } = new();

    public bool Concerns(ContainerSpec spec) => spec.Team is not null || (spec.Parent is { } parent && _containers.ContainsKey(parent));

    public Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel)
    {
        lock (_gate)
        {
            try
            {
                return Task.FromResult(Admit(spec));
            }
            catch (IsolatorException e)
            {
                throw new ContainerizerException(e.Message, e);
            }
        }
    }

    /// <summary>Gives the spec of a former agent's container its team's cgroup.</summary>
    public ContainerSpec Adopt(ContainerSpec spec)
    {
        if (spec.RunDirectory is null || TeamMark.Read(spec.RunDirectory) is not { } mark) return spec;

        lock (_gate)
        {
            var cgroup = Open(mark.Cgroup);
            _containers[spec.Id] = TeamContainer.Of(spec, mark);
            return spec with { TeamCgroup = cgroup };
        }
    }

    public async Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        foreach (var gone in _containers.Keys.Except(known))
        {
            if (_containers.TryRemove(gone, out var ended)) NoteEnd(ended);
        }

        List<TeamCgroup> cgroups;
        lock (_gate) cgroups = [.. isolators.Layout!.TeamsBeside().Select(Open)];
        foreach (var isolator in cgroups.SelectMany(cgroup => cgroup.Isolators.All)) await isolator.CleanUpAllBut(known);
        foreach (var container in _containers.Keys) Count(container);

        lock (_gate)
        {
            _hasRecovered = true;
            FilterAll();
        }
    }

    /// <summary>An executor gets or loses a task. Its new ports are open when this returns.</summary>
    public ResourceLimits Resize(ContainerId id, Resources resources, ResourceLimits limits)
    {
        if (!_containers.ContainsKey(id)) return limits;

        lock (_gate)
        {
            if (!_containers.TryGetValue(id, out var former)) return limits;

            var container = _containers[id] = former with { Resources = resources };
            Filter(_cgroups[container.Mark.Cgroup]);
            return container.Cap(limits);
        }
    }

    /// <summary>Call this after a runtime has made or changed the container's cgroup.</summary>
    public void Count(ContainerId id)
    {
        if (!_containers.TryGetValue(id, out var container)) return;

        lock (_gate) _cgroups[container.Mark.Cgroup].Count(id);
    }

    /// <summary>Of each team that has containers here.</summary>
    public ImmutableArray<TeamUse> MeasureMemory()
    {
        lock (_gate)
        {
            var busy = Running.Select(one => one.Mark.Cgroup).Distinct().Select(name => _cgroups[name]);
            return [.. busy.Select(cgroup => new TeamUse(cgroup.Name, RequestedIn(cgroup), cgroup.MeasureMemory()))];
        }
    }

    public void Apply(TeamShare share)
    {
        lock (_gate)
        {
            if (_cgroups.GetValueOrDefault(share.Cgroup) is not { } cgroup) return;

            // Below what is in use, the kernel would kill beside the one task that the masters choose.
            var isAbove = cgroup.MeasureMemory() > share.Limit;
            if (!isAbove) LimitMemory(cgroup, share.Limit);
        }
    }

    /// <summary>The team's container that is furthest above its request, with its nested ones. Null if none is above.</summary>
    public ContainerId? FindFurthestAbove(string name)
    {
        lock (_gate)
        {
            if (_cgroups.GetValueOrDefault(name) is not { } cgroup) return null;

            var members = MembersOf(cgroup).ToList();
            var used = members.ToLookup(one => one.Parent ?? one.Id, one => cgroup.MeasureMemory(one.Id));
            var above = members.Where(one => one.Parent is null)
                .Select(one => (one.Id, Excess: used[one.Id].Sum() - ResourceLimits.Request(one.Resources, "mem")))
                .Where(one => one.Excess > 0).ToList();
            return above is [] ? null : above.MaxBy(one => one.Excess).Id;
        }
    }

    public IEnumerable<int> ProcessesOf(TeamContainer container)
    {
        lock (_gate) return _cgroups[container.Mark.Cgroup].ProcessesOf(container.Id);
    }

    /// <summary>The names of the paused teams' cgroups. There are none until the agent knows all their containers.</summary>
    public List<string> FindPaused()
    {
        lock (_gate) return _hasRecovered ? [.. _cgroups.Values.Where(one => one.IsPaused).Select(one => one.Name)] : [];
    }

    public void SetPaused(string name, bool isPaused)
    {
        lock (_gate) _cgroups[name].SetPaused(isPaused);
    }

    /// <summary>The kernel's kill for memory names only the container's own limit.</summary>
    public string? AddQuota(ContainerId id, string? message)
    {
        const string Start = "Memory limit exceeded: Requested";
        if (message?.StartsWith(Start, StringComparison.Ordinal) != true || !_containers.TryGetValue(id, out var container)) return message;

        lock (_gate)
        {
            var quota = _cgroups[container.Mark.Cgroup].Quota;
            var colon = message.IndexOf(':', StringComparison.Ordinal);
            return quota is null || !container.MayBurst
                ? message
                : message.Insert(colon, $" (the team's quota is {quota:0}MB)");
        }
    }

    /// <summary>Why the container cannot start a process, or null.</summary>
    public string? FindLack(ContainerId id)
    {
        if (!_containers.TryGetValue(id, out var container)) return null;

        lock (_gate)
        {
            var isFull = _cgroups[container.Mark.Cgroup].IsFull();
            return isFull ? $"its team has used up its {maxProcesses} processes and threads on this agent (--max_team_processes)" : null;
        }
    }

    public void Publish(Ranges published)
    {
        lock (_gate)
        {
            ports.Published = published;
            FilterAll();
        }
    }

    public Task Detach(ContainerId container)
    {
        if (!_containers.ContainsKey(container)) return Task.CompletedTask;

        lock (_gate)
        {
            if (!_containers.TryRemove(container, out var ended)) return Task.CompletedTask;

            var cgroup = _cgroups[ended.Mark.Cgroup];
            cgroup.Count(container);
            Filter(cgroup);
            NoteEnd(ended);
        }

        return Task.CompletedTask;
    }

    public void Dispose()
    {
        foreach (var cgroup in _cgroups.Values) cgroup.Dispose();
    }

    /// <summary>A Unix user may have several roles, each with a quota. All tasks can list the cgroups, so this names neither.</summary>
    private static string NameOf(ContainerSpec spec) => $"{spec.Team!.FirstId}.{TeamUse.KeyOf(spec.Request!.Role)}";

    private void NoteEnd(TeamContainer ended)
    {
        Ended.Enqueue(ended);
        var pod = ended.Parent is { } parent ? _containers.GetValueOrDefault(parent) : null;
        if (pod is { Mark.RunsGroups: true } && !ended.Resources.IsEmpty) _containers[pod.Id] = pod.AfterEndOf(ended);
    }

    private ContainerSpec Admit(ContainerSpec spec)
    {
        var ofParent = spec.Parent is { } parent ? _containers.GetValueOrDefault(parent)?.Mark : null;
        var mark = ofParent is null ? new(NameOf(spec), MaxMemOf(spec), spec.RunsGroups) : ofParent with { RunsGroups = false };
        var cgroup = Open(mark.Cgroup);
        var container = _containers[spec.Id] = TeamContainer.Of(spec, mark);

        if (ofParent is null) LimitMemory(cgroup, spec.Terms?.TeamMem);

        if (spec.Terms is { } terms && ports.Learn(cgroup.Name, terms)) FilterAll();
        else Filter(cgroup);

        return spec with { TeamCgroup = cgroup, TeamMark = mark, Limits = container.Cap(spec.Limits) };
    }

    /// <summary>A lowered quota does not take away what the team's tasks have requested here.</summary>
    private void LimitMemory(TeamCgroup cgroup, double? quota)
    {
        cgroup.Quota = quota;
        cgroup.LimitMemory(Math.Max(Math.Min(quota ?? agentMem, agentMem), RequestedIn(cgroup)));
    }

    /// <summary>The team's cgroup follows its quota. Only a child role's limit, or Docker, needs one that is fixed at the start.</summary>
    private int MaxMemOf(ContainerSpec spec)
    {
        var isOutside = spec.Request!.HasImage && !spec.KeepsOwners;
        var own = isOutside || spec.Terms?.RoleMem < (spec.Terms?.TeamMem ?? agentMem) ? spec.Terms?.RoleMem : null;
        return (int)Math.Ceiling(Math.Min(own ?? agentMem, agentMem));
    }

    private double RequestedIn(TeamCgroup cgroup) =>
        MembersOf(cgroup).Where(one => one.Parent is null).Sum(one => Math.Max(MinMem, ResourceLimits.Request(one.Resources, "mem")));

    private TeamCgroup Open(string name)
    {
        if (!_cgroups.TryGetValue(name, out var cgroup)) _cgroups[name] = cgroup = new(name, isolators, maxProcesses, Warn);
        return cgroup;
    }

    private IEnumerable<TeamContainer> MembersOf(TeamCgroup cgroup) => Running.Where(one => one.Mark.Cgroup == cgroup.Name);

    private void Filter(TeamCgroup cgroup)
    {
        if (_hasRecovered) cgroup.Close(ports.ClosedTo(cgroup.Name, MembersOf(cgroup).Select(one => one.Resources)));
    }

    private void FilterAll()
    {
        foreach (var cgroup in _cgroups.Values) Filter(cgroup);
    }

    private void Warn(string lack)
    {
        if (_warnings.Add(lack)) LogLack(log, lack);
    }

    [LoggerMessage(7860, LogLevel.Warning, "A team's tasks cannot be {Lack}")]
    private static partial void LogLack(ILogger log, string lack);
}
