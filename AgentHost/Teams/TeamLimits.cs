using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Protocol;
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
    private readonly Lock _gate = new();
    private readonly Dictionary<string, TeamCgroup> _cgroups = [];
    private readonly ConcurrentDictionary<ContainerId, TeamContainer> _containers = new();
    private readonly HashSet<string> _warnings = [];

    /// <summary>Until then a team's containers are not all known, and its filter stays as the former agent left it.</summary>
    private bool _hasRecovered;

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

        _containers[spec.Id] = TeamContainer.Of(spec, mark);
        lock (_gate) return spec with { TeamCgroup = Open(mark.Cgroup) };
    }

    public async Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        foreach (var gone in _containers.Keys.Except(known)) _containers.TryRemove(gone, out _);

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
            Ended.Enqueue(ended);
        }

        return Task.CompletedTask;
    }

    public void Dispose()
    {
        foreach (var cgroup in _cgroups.Values) cgroup.Dispose();
    }

    /// <summary>A Unix user may have several roles, each with a quota. A role's name may be too long for a file.</summary>
    private static string NameOf(ContainerSpec spec)
    {
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(spec.Request!.Role.Split('/')[0]));
        return $"{spec.User}.{Convert.ToHexStringLower(hash, 0, 4)}";
    }

    private ContainerSpec Admit(ContainerSpec spec)
    {
        var ofParent = spec.Parent is { } parent ? _containers.GetValueOrDefault(parent)?.Mark : null;
        var maxMem = (int)Math.Ceiling(Math.Min(spec.Terms?.RoleMem ?? agentMem, agentMem));
        var mark = ofParent is null ? new(NameOf(spec), maxMem, spec.RunsGroups) : ofParent with { RunsGroups = false };
        var cgroup = Open(mark.Cgroup);
        var container = _containers[spec.Id] = TeamContainer.Of(spec, mark);

        // A quota that was lowered must not take away what the team's tasks have been promised.
        var promised = MembersOf(cgroup).Where(one => one.Parent is null).Sum(one => ResourceLimits.Request(one.Resources, "mem"));
        if (ofParent is null) cgroup.LimitMemory(Math.Max(Math.Min(spec.Terms?.TeamMem ?? agentMem, agentMem), promised));

        if (spec.Terms is { } terms && ports.Learn(cgroup.Name, terms)) FilterAll();
        else Filter(cgroup);

        return spec with { TeamCgroup = cgroup, TeamMark = mark, Limits = container.Cap(spec.Limits) };
    }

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
