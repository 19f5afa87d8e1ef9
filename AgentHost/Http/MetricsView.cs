using System.Collections.Immutable;
using System.Diagnostics.Metrics;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Http;

/// <summary>What the metrics need to know of the agent beside its machine.</summary>
/// <param name="Uptime">Since the process was started.</param>
/// <param name="IsRegistered">A master is found, registered or not (facts: metrics, section 3).</param>
/// <param name="RecoveryErrors">Unreadable checkpoints that recovery skipped.</param>
internal sealed record AgentStanding(TimeSpan Uptime, bool IsRegistered, int RecoveryErrors);

/// <summary>The agent's numbers under Mesos's names (facts: metrics, sections 3 and 8; Mesos 0.19 <c>src/slave/http.cpp</c>).</summary>
internal static class MetricsView
{
    public delegate double Reading(AgentMachine machine, AgentStanding agent);

    /// <summary>Every key, without its <c>slave/</c>: whether it only rises, and what it says.</summary>
    public static readonly ImmutableArray<(string Name, bool IsCounter, string What, Reading Read)> Metrics =
    [
        ("uptime_secs", false, "Uptime of this agent.", (_, agent) => agent.Uptime.TotalSeconds),
        ("registered", false, "1 once the agent has found a master, as in Mesos.", (_, agent) => agent.IsRegistered ? 1 : 0),
        ("recovery_errors", true, "Unreadable checkpoints that recovery skipped.", (_, agent) => agent.RecoveryErrors),
        ("frameworks_active", false, "Frameworks with tasks or executors here.", (machine, _) => machine.Table.Frameworks.Count()),
        ("tasks_staging", false, "Tasks that wait for their executor.",
            (machine, _) => Executors(machine).Sum(executor => executor.Queued.Count)),
        ("tasks_starting", false, "Tasks that are being started.", (machine, _) => Launched(machine, TaskState.Starting)),
        ("tasks_running", false, "Tasks that run.",
            (machine, _) => Launched(machine, TaskState.Running) + Launched(machine, TaskState.Killing)),
        ("tasks_finished", true, "Tasks that finished.", (machine, _) => machine.Counters.Count(TaskState.Finished)),
        ("tasks_failed", true, "Tasks that failed.", (machine, _) => machine.Counters.Count(TaskState.Failed)),
        ("tasks_killed", true, "Tasks that were killed.", (machine, _) => machine.Counters.Count(TaskState.Killed)),
        ("tasks_lost", true, "Tasks that were lost.", (machine, _) => machine.Counters.Count(TaskState.Lost)),
        ("valid_status_updates", true, "Status updates that were accepted.",
            (machine, _) => machine.Sessions.Traffic.ValidUpdates + machine.Counters.OwnUpdates),
        ("invalid_status_updates", true, "Status updates for unknown or terminating frameworks.",
            (machine, _) => machine.Sessions.Traffic.InvalidUpdates),
        ("valid_framework_messages", true, "Messages forwarded between schedulers and executors.",
            (machine, _) => machine.Sessions.Traffic.ValidMessages),
        ("invalid_framework_messages", true, "Messages dropped because their receiver is absent.",
            (machine, _) => machine.Sessions.Traffic.InvalidMessages),
    ];

    /// <summary>Creates the instruments. <paramref name="take"/> takes a reading while nothing changes the machine.</summary>
    public static void AddTo(Meter meter, Func<Reading, double> take)
    {
        foreach (var (name, isCounter, what, read) in Metrics)
        {
            AgentInstruments.Observe(meter, "slave/" + name, isCounter, what, () => take(read));
        }
    }

    /// <summary>What <c>/slave(1)/stats.json</c> has beside the keys of the snapshot. All are numbers but <c>registered</c>, which is a string here.</summary>
    /// <param name="machine">Nothing may change it meanwhile.</param>
    /// <param name="snapshot">Of the same moment.</param>
    public static SortedDictionary<string, object> Stats(AgentMachine machine, IReadOnlyDictionary<string, double> snapshot)
    {
        var stats = new SortedDictionary<string, object>(StringComparer.Ordinal)
        {
            ["uptime"] = snapshot["slave/uptime_secs"],
            ["total_frameworks"] = snapshot["slave/frameworks_active"],
            ["registered"] = snapshot["slave/registered"] > 0 ? "1" : "0",
            ["recovery_errors"] = snapshot["slave/recovery_errors"],
            ["staged_tasks"] = (double)machine.Counters.Count(TaskState.Staging),
            ["started_tasks"] = (double)machine.Counters.Count(TaskState.Starting),
            ["finished_tasks"] = snapshot["slave/tasks_finished"],
            ["killed_tasks"] = snapshot["slave/tasks_killed"],
            ["failed_tasks"] = snapshot["slave/tasks_failed"],
            ["lost_tasks"] = snapshot["slave/tasks_lost"],
            ["valid_status_updates"] = snapshot["slave/valid_status_updates"],
            ["invalid_status_updates"] = snapshot["slave/invalid_status_updates"],
            ["queued_tasks_gauge"] = snapshot["slave/tasks_staging"],
            ["launched_tasks_gauge"] = (double)Executors(machine).Sum(executor => executor.Launched.Count),
        };
        foreach (var (key, value) in snapshot)
        {
            stats[key] = value;
        }

        return stats;
    }

    private static IEnumerable<AgentExecutor> Executors(AgentMachine machine) =>
        machine.Table.Frameworks.SelectMany(framework => framework.Executors.Values);

    private static int Launched(AgentMachine machine, TaskState state) =>
        Executors(machine).Sum(executor => executor.Launched.Values.Count(task => task.State == state));
}
