using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>A service with its copies. Only <see cref="Record"/>, the versions and the copies' records outlive a failover.</summary>
internal sealed class ServiceState(string id)
{
    public string Id => id;

    public ServiceRecord Record { get; set; } = new();

    /// <summary>Newest first.</summary>
    public ImmutableArray<ServiceDefinition> Versions { get; set; } = [];

    public ServiceDefinition Definition => Versions[0];

    public HashSet<CopyState> Copies { get; } = [];

    public (RunningDeployment Deployment, DeploymentAction Action)? Lock { get; set; }

    /// <summary>The most copies of the deployed version that were available at once, and when the deployment last got further.</summary>
    public (int Available, DateTimeOffset At) Progress { get; set; }

    public Dictionary<DateTimeOffset, (double Seconds, DateTimeOffset Until)> Backoffs { get; } = [];

    public List<LaunchDemand> Demands { get; set; } = [];

    public LaunchQueue? Queue { get; set; }

    public int Wanted { get; set; }

    public DateTimeOffset? WakeAt { get; set; }

    public ServiceDefinition? Find(DateTimeOffset? version) => Versions.FirstOrDefault(one => one.Version == version);

    public ServiceStatus Status()
    {
        var copies = Copies.OrderBy(copy => copy.Task.StagedAt).ThenBy(copy => copy.Task.InstanceId, StringComparer.Ordinal).ToList();
        return new()
        {
            Definition = Definition,
            Wanted = Definition.EveryAgent ? Wanted : Definition.Instances,
            Tasks = [.. copies.Where(copy => copy.IsLive).Select(copy => copy.Task)],
            Stopping = [.. copies.Where(copy => copy.Record.IsStopping).Select(copy => copy.Task)],
            Reserved = [.. copies.Where(copy => copy.HasEnded).Select(copy => copy.Task)],
            DeploymentId = Lock?.Deployment.Record.Id,
            LastFailure = Record.LastFailure,
            Queue = Queue,
            StableVersion = Record.StableVersion,
        };
    }
}

internal sealed class CopyState(ServiceState service, CopyRecord record)
{
    public ServiceState Service => service;

    public CopyRecord Record { get; set; } = record;

    public ServiceTask Task => Record.Task;

    public ServiceDefinition Definition { get; } = service.Find(record.Task.Version)!;

    public AgentPlace Place { get; } = new(record.Task.Host, record.Task.Attributes);

    /// <summary>Only a copy with volumes is kept after its end.</summary>
    public bool HasEnded => Task.State.IsTerminal();

    public bool IsLive => !HasEnded && !Record.IsStopping;

    /// <summary>This scheduler has had an update. Until then, the stored state may be from before a crash in a failover.</summary>
    public bool IsConfirmed { get; set; }

    /// <summary>When the next kill is sent. It is null until load balancers have been told.</summary>
    public DateTimeOffset? KillAt { get; set; }

    /// <summary>When each of the scheduler's own checks is next due.</summary>
    public Dictionary<int, DateTimeOffset> ProbeAt => field ??= [];
}

/// <summary>Copies of one version that wait for an offer.</summary>
internal sealed class LaunchDemand(ServiceState service, ServiceDefinition definition, int count)
{
    public ServiceState Service => service;

    public ServiceDefinition Definition => definition;

    public int Count { get; set; } = count;

    /// <summary>The copies that count for constraints.</summary>
    public required List<AgentPlace> Peers { get; init; }

    /// <summary>For a service that runs on every agent, the agents that lack a copy.</summary>
    public HashSet<string>? Agents { get; init; }
}

internal sealed class RunningDeployment(Deployment record)
{
    public Deployment Record { get; set; } = record;

    /// <summary>The services that have not finished the current step.</summary>
    public HashSet<ServiceState> Pending { get; } = [];

    /// <summary>Those of them whose canaries wait for a person.</summary>
    public HashSet<ServiceState> Promotable { get; } = [];
}
