using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>A service with its copies. Only <see cref="Record"/>, the versions and the copies' records outlive a failover.</summary>
internal sealed class ServiceState(string id)
{
    public string Id => id;

    public ServiceRecord Record { get; set; } = new();

    /// <summary>Newest first.</summary>
    public ImmutableArray<ServiceDefinition> Versions { get; set; } = [];

    public ServiceDefinition Definition => Versions[0];

    /// <summary>Whose share of a turn the service uses.</summary>
    public string Principal => Versions.FirstOrDefault()?.Principal ?? "";

    public HashSet<CopyState> Copies { get; } = [];

    public (RunningDeployment Deployment, DeploymentAction Action)? Lock { get; set; }

    /// <summary>The most copies of the deployed version that were available at once, and when the deployment last got further.</summary>
    public (int Available, DateTimeOffset At) Progress { get; set; }

    public Dictionary<DateTimeOffset, (double Seconds, DateTimeOffset Until)> Backoffs { get; } = [];

    /// <summary>How many copies agents have refused for their own trouble since a copy last started.</summary>
    public int Refusals { get; set; }

    /// <summary>When an old copy that the scheduler had stopped last ended.</summary>
    public DateTimeOffset RoomFreedAt { get; set; }

    /// <summary>How long the last failed copy of the newest version had been healthy.</summary>
    public TimeSpan FailedAfter { get; set; }

    public List<LaunchDemand> Demands { get; set; } = [];

    public LaunchQueue? Queue { get; set; }

    /// <summary>Each time that copies begin to queue, the service may wait anew.</summary>
    public SpreadWait? SpreadWait => field = Queue is null || Definition is { EveryAgent: true } or { Instances: < 2 } ? null
        : field?.QueuedAt == Queue.Since ? field
        : new(Queue.Since);

    public int Wanted { get; set; }

    public DateTimeOffset? WakeAt { get; set; }

    /// <summary>Since when the service has missed offers, because its principal had used its share of the turn.</summary>
    public DateTimeOffset? SkippedSince { get; set; }

    /// <summary>Why a rule has thrown, and when the scheduler tries the service again.</summary>
    public (string Reason, DateTimeOffset RetryAt)? Failure { get; set; }

    public string? HoldReason { get; set; }

    /// <summary>See <see cref="RemovedUsers"/>.</summary>
    public string? RemovedUserHold { get; set; }

    public VolumeHome? Home { get; set; }

    public ImmutableArray<DateTimeOffset> Crashes { get; set; } = [];

    public ServiceTask? LastUnhealthy { get; set; }

    public bool MovesWithVolumes { get; set; }

    public BackupRecord? Backups { get; set; }

    /// <inheritdoc cref="ServiceStatus.Replaced"/>
    public ImmutableArray<ServiceTask> Replaced { get; set; } = [];

    /// <summary>The numbers whose volumes wait for a person's choice; see <see cref="RivalVolumes"/>.</summary>
    public IReadOnlySet<int> Disputed { get; set; } = ImmutableHashSet<int>.Empty;

    public CopyNumbers Numbers => new(Record.NumberEnd ?? 0, Record.NumberGaps);

    public bool IsInPlace => Definition.EveryAgent || !Definition.Volumes.IsEmpty;

    public IEnumerable<CopyState> Serving => Copies.Where(copy => copy is { IsLive: true, Record.HealthySince: not null });

    /// <summary>The newest version of the configuration that last had available copies.</summary>
    public ServiceDefinition? Served =>
        Record.ServedConfigs is [.., var last] ? Versions.FirstOrDefault(one => one.ConfigVersion == last) : null;

    public ServiceDefinition? Find(DateTimeOffset? version) => Versions.FirstOrDefault(one => one.Version == version);

    /// <summary>The copy that has this number's data. A restore of the cluster can leave a rival beside it for a moment.</summary>
    public CopyState? HolderOf(int number) =>
        Copies.Where(copy => copy is { HasVolumes: true, Record.IsWiped: false } && copy.Number == number)
            .MaxBy(copy => (!copy.Record.IsSuperseded, copy.IsLive, copy.Task.StagedAt));

    /// <summary>The copies that should run, and whose volumes hold data.</summary>
    public IEnumerable<CopyState> WantedHolders() => Copies.Where(copy => Definition.Instances > 0 && !Disputed.Contains(copy.Number)
        && copy is { HasVolumes: true, HasNeverRun: false, Record: { IsWiped: false, IsSuperseded: false } }
        && (Definition.EveryAgent || Numbers.Contains(copy.Number)));

    public ServiceStatus Status()
    {
        var copies = Copies.OrderBy(copy => copy.Task.StagedAt).ThenBy(copy => copy.Task.InstanceId, StringComparer.Ordinal).ToList();
        return new()
        {
            Definition = Definition,
            Wanted = Definition.EveryAgent ? Wanted : Definition.Instances,
            Tasks = [.. copies.Where(copy => copy.IsLive).Select(copy => copy.Shown)],
            Stopping = [.. copies.Where(copy => copy.Record.IsStopping).Select(copy => copy.Shown)],
            Reserved = [.. copies.Where(copy => copy.HasEnded && copy.HasVolumes).Select(copy => copy.Shown)],
            NeverRun = [.. copies.Where(copy => copy is { HasEnded: true, HasVolumes: true, HasNeverRun: true })
                .Select(copy => copy.Task.InstanceId)],
            DeploymentId = Lock?.Deployment.Record.Id,
            LastFailure = Record.LastFailure,
            Queue = Queue,
            StableVersion = Record.StableVersion,
            ServedConfigs = Record.ServedConfigs,
            Failure = Definition.IsRecovered ? RecoveredDefinitions.Advice : Failure?.Reason ?? RemovedUserHold,
            HoldReason = HoldReason,
            Home = Home,
            Crashes = Crashes,
            LastUnhealthy = LastUnhealthy,
            Backups = BackupRules.HealthOf(this),
            MovesWithVolumes = MovesWithVolumes,
            Replaced = Replaced,
            Disputed = [.. Disputed.Order()],
        };
    }
}

internal sealed class CopyState(ServiceState service, CopyRecord record)
{
    public ServiceState Service => service;

    public CopyRecord Record { get; set; } = record;

    public ServiceTask Task => Record.Task;

    public ServiceDefinition Definition { get; } = record.OwnDefinition ?? service.Find(record.Task.Version)!;

    public AgentPlace Place { get; } = new(record.Task.Host, record.Task.Attributes);

    public ImmutableArray<int> HostPorts { get; } = record.Task.Ports;

    /// <summary>Only a copy that is replaced in place is kept after its end.</summary>
    public bool HasEnded => Task.State.IsTerminal();

    public int Number => Task.Index ?? 0;

    public bool HasVolumes => !Task.VolumeIds.IsEmpty;

    public bool HasNeverRun => Record is { HasReachedAgent: false, Task.StartedAt: null };

    /// <summary>What the copy's end makes available on its agent.</summary>
    public Resources Resources => Record.Resources.IsEmpty ? TaskAmounts.Of(Definition.Task, [.. Task.Ports]) : Record.Resources;

    /// <summary>The resources that this task could use once the copy has stopped.</summary>
    public Resources FreedFor(TaskTemplate task) =>
        Resources.Where(entry => !entry.IsVolume && (HasVolumes || WorkNeeds.MayUse(task, entry)));

    /// <summary>When an offer last showed that a replacement would fit if this copy stopped.</summary>
    public DateTimeOffset? RoomSeenAt { get; set; }

    public bool IsLive => !HasEnded && !Record.IsStopping;

    /// <summary>This scheduler has had an update. Until then, the stored state may be from before a crash in a failover.</summary>
    public bool IsConfirmed { get; set; }

    /// <summary>When the next kill is sent. It is null until load balancers have been told.</summary>
    public DateTimeOffset? KillAt { get; set; }

    public bool WasKillPostponed { get; set; }

    public string? StopReason { get; set; }

    /// <summary>The last problem of each of the scheduler's own checks, or an empty text if it has passed.</summary>
    public Dictionary<int, string> CheckResults => field ??= [];

    public ImmutableArray<Tasks.TaskEvent> CheckEvents { get; set; } = [];

    public ServiceTask Shown => CheckEvents.IsEmpty ? Task : Task with { CheckEvents = CheckEvents };

    /// <summary>When each of the scheduler's own checks is next due.</summary>
    public Dictionary<int, DateTimeOffset> ProbeAt => field ??= [];
}

/// <summary>Copies of one version that wait for an offer.</summary>
internal sealed class LaunchDemand(ServiceState service, ServiceDefinition definition, int count)
{
    public ServiceState Service => service;

    public ServiceDefinition Definition => definition;

    public int Count { get; set; } = count;

    /// <summary>The numbers of the first copies, the most urgent first. A service on every agent has none.</summary>
    public List<int> Numbers { get; init; } = [];

    /// <summary>Copies that may stop only once an offer shows room for their replacement.</summary>
    public List<CopyState> NeedRoom { get; init; } = [];

    /// <summary>The copies that count for constraints.</summary>
    public required Peers Peers { get; init; }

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
