using System.Diagnostics.Metrics;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Telemetry;

/// <summary>The agent's metrics that Mesos added after 0.19 (Mesos 1.11 <c>src/slave/metrics.cpp</c> and <c>gc.cpp</c>).</summary>
internal sealed class LaterAgentMetrics(
    AgentService agent, ExecutorService executors, SandboxCollectorService collector, FetcherMetrics fetcher)
{
    private const double BytesPerMegabyte = 1 << 20;

    public static readonly string[] Scalars = ["cpus", "gpus", "mem", "disk"];

    private static readonly Metric[] All =
    [
        new("slave/tasks_killing", "Running tasks that are being killed.", source => source.OfMachine(machine =>
            machine.Table.LiveExecutors.Sum(executor => executor.Launched.Values.Count(task => task.State == TaskState.Killing)))),
        new("slave/tasks_gone", "Partition-aware tasks that are known not to run.",
            source => source.OfMachine(machine => machine.Counters.GoneTasks), IsCounter: true),
        new("slave/executors_registering", "Executors that are starting.", source => source.Count(ExecutorState.Registering)),
        new("slave/executors_running", "Executors that run.", source => source.Count(ExecutorState.Running)),
        new("slave/executors_terminating", "Executors that were told to end.", source => source.Count(ExecutorState.Terminating)),
        new("slave/executors_terminated", "Executors that have ended.",
            source => source.OfMachine(machine => machine.Counters.TerminatedExecutors), IsCounter: true),
        new("slave/container_launch_errors", "Containers that could not be started.",
            source => source.OfMachine(machine => machine.Counters.LaunchErrors), IsCounter: true),
        new("slave/recovery_time_secs", "Time from the agent's start to the end of its recovery.", source => source.RecoverySeconds),
        new("slave/executor_directory_max_allowed_age_secs", "The age at which sandboxes are deleted, given the disk's usage.",
            source => source.Collector.AllowedAge.TotalSeconds),
        new("gc/path_removals_pending", "Directories that are scheduled for removal.", source => source.Collector.Paths.Scheduled),
        new("gc/path_removals_succeeded", "Directories that were removed.", source => source.Collector.Removed, IsCounter: true),
        new("gc/path_removals_failed", "Removals of directories that failed.", source => source.Collector.Failures, IsCounter: true),
        new("containerizer/fetcher/cache_size_total_bytes", "The capacity of the fetcher cache.", source => source.Fetches.CacheSize),
        new("containerizer/fetcher/cache_size_used_bytes", "The size of the fetcher cache's files.", source => source.Fetches.CacheUsed),
        new("containerizer/fetcher/task_fetches_succeeded", "Commands for which the agent fetched all URIs.",
            source => source.Fetches.Succeeded, IsCounter: true),
        new("containerizer/fetcher/task_fetches_failed", "Commands for which the agent failed to fetch a URI.",
            source => source.Fetches.Failed, IsCounter: true),
    ];

    private FetcherMetrics Fetches => fetcher;

    private SandboxCollectorService Collector => collector;

    private double RecoverySeconds => agent.RecoveryTime?.TotalSeconds ?? double.NaN;

    /// <summary>Creates the instruments. The source is found late, because the services that it reads need the meter.</summary>
    public static void AddTo(Meter meter, Func<LaterAgentMetrics> source)
    {
        foreach (var (key, description, read, isCounter) in All)
        {
            AgentInstruments.Observe(meter, key, isCounter, description, () => read(source()));
        }

        foreach (var name in Scalars)
        {
            var unit = name is "mem" or "disk" ? "By" : null;
            var scale = unit is null ? 1 : BytesPerMegabyte;
            meter.CreateObservableGauge($"slave.{name}", () => source().Total(name) * scale, unit, $"The agent's {name}.");
            meter.CreateObservableGauge(
                $"slave.{name}_used", () => source().Used(name) * scale, unit, $"The {name} of the agent's tasks and executors.");
        }
    }

    private double Total(string name) => agent.Identity.Info.Resources.Milli(name) / 1000.0;

    private double Used(string name) =>
        OfMachine(machine => machine.Table.LiveExecutors.Sum(executor => executor.Resources.Milli(name)) / 1000.0);

    private double Count(ExecutorState state) =>
        OfMachine(machine => machine.Table.LiveExecutors.Count(executor => executor.State == state));

    private double OfMachine(Func<AgentMachine, double> read) => executors.Read(read);

    private sealed record Metric(string Key, string Description, Func<LaterAgentMetrics, double> Read, bool IsCounter = false);
}
