using System.Diagnostics.Metrics;
using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.Metrics;

/// <summary>Counts the ends of tasks by the states, sources and reasons of Mesos 1.x.</summary>
internal sealed class TaskEndInstruments(Meter meter)
{
    private readonly Dictionary<ToldState, Counter<long>> _byState = new()
    {
        [ToldState.Error] = meter.CreateCounter<long>("master.tasks_error", null, "Tasks that were invalid or not authorized."),
        [ToldState.Dropped] = meter.CreateCounter<long>("master.tasks_dropped", null, "Partition-aware tasks that were never started."),
        [ToldState.Gone] = meter.CreateCounter<long>("master.tasks_gone", null, "Partition-aware tasks that are known not to run."),
        [ToldState.GoneByOperator] =
            meter.CreateCounter<long>("master.tasks_gone_by_operator", null, "Partition-aware tasks whose slave was marked gone."),
    };

    private readonly Counter<long> _byReason =
        meter.CreateCounter<long>("master.task_ends", null, "Ends of tasks that have a reason, by state, source and reason.");

    public void Count(TaskStatus status, bool isPartitionAware)
    {
        var state = ToldStates.Of(status, isPartitionAware);
        _byState.GetValueOrDefault(state)?.Add(1);
        // A newer agent may send a value that has no name here.
        if (status is { Source: { } source, Reason: { } reason } && Enum.IsDefined(source) && Enum.IsDefined(reason))
        {
            _byReason.Add(
                1,
                Tag("state", ToldStateNames.Of(state, v1: false)),
                Tag("source", TaskStatusSourceNames.Of(source, v1: false)),
                Tag("reason", TaskStatusReasonNames.Of(reason, v1: false)));
        }
    }

    private static KeyValuePair<string, object?> Tag(string name, ReadOnlySpan<byte> value) =>
        new(name, Encoding.UTF8.GetString(value).ToLowerInvariant());
}
