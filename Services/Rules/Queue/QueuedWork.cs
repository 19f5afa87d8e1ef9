using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>A service or job with tasks that lack only room.</summary>
/// <param name="Rank">Its key and priority.</param>
/// <param name="Work">What it runs, and for whom.</param>
/// <param name="Tasks">How many tasks could start.</param>
/// <param name="Since">When they were asked for.</param>
/// <param name="Needs">Builds the needs of its next task, which takes time for a large service.</param>
internal sealed record QueuedWork(QueueRank Rank, Work Work, int Tasks, DateTimeOffset Since, Func<WaitingWork> Needs)
{
    /// <summary>A service that keeps crashing would take one victim after another.</summary>
    private static readonly TimeSpan CrashLoopMemory = TimeSpan.FromMinutes(10);

    public string Key => Rank.Key;

    public string Name => Work.Id[1..];

    public bool MayPreempt { get; init; } = true;

    /// <summary>For a service that runs on every agent, the agents that lack a copy.</summary>
    public IReadOnlySet<string>? Agents { get; init; }

    /// <summary>Null unless copies of the newest configuration wait for an offer.</summary>
    public static QueuedWork? Of(ServiceState service, AgentDirectory agents, DateTimeOffset now)
    {
        var definition = service.Definition;
        var demand = service.Demands.Find(one => one.Count > 0 && one.Definition.ConfigVersion == definition.ConfigVersion);
        if (demand is null || service.Queue is not { } queue) return null;

        return new(QueueRank.Of(service), Work.Of(definition), demand.Count, queue.Since, Needs)
        {
            Agents = demand.Agents,
            MayPreempt = service.Crashes is not [_, _, var last] || now - last > CrashLoopMemory,
        };

        WaitingWork Needs() => WaitingWork.Of(service.Status(), copy => agents.IsLeaving(copy.AgentId, copy.Host, definition));
    }

    public static QueuedWork Of(JobLaunch launch, int tasks, DateTimeOffset now) => new(
        QueueRank.Of(launch.Definition, now), Work.Of(launch.Definition), tasks, launch.Run.PlannedAt,
        () => WaitingWork.Of(launch.Definition, launch.Peers, launch.Home));
}
