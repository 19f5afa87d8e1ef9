using System.Diagnostics.Metrics;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;

namespace MesosOrleans.Metrics;

/// <summary>Counts operations by type and state, for Mesos's keys <c>master/operations/[TYPE/]STATE</c>.</summary>
internal sealed class OperationInstruments(Meter meter)
{
    private static readonly string[] Types = ["reserve", "unreserve", "create", "destroy", "grow_volume", "shrink_volume"];
    private static readonly string[] States =
        ["pending", "recovering", "unreachable", "finished", "failed", "error", "dropped", "gone_by_operator"];

    private readonly UpDownCounter<long> _open =
        meter.CreateUpDownCounter<long>("master.open_operations", null, "Operations that wait for their agent, by type and state.");

    private readonly Counter<long> _ended =
        meter.CreateCounter<long>("master.operation_ends", null, "Operations on reservations and volumes that ended, by type and state.");

    /// <summary>Adds every key to a snapshot, with the sums over types and states.</summary>
    public static void Derive(IReadOnlyDictionary<string, double> values, IDictionary<string, double> shown)
    {
        double Count(string type, string state) => values.GetValueOrDefault($"master.open_operations/{type}/{state}")
            + values.GetValueOrDefault($"master.operation_ends/{type}/{state}");
        foreach (var (prefix, types) in Types.Select(type => ($"{type}/", new[] { type })).Append(("", Types)))
        {
            foreach (var (name, states) in States.Select(state => (state, new[] { state })).Append(("total", States)))
            {
                shown[$"master/operations/{prefix}{name}"] = types.Sum(type => states.Sum(state => Count(type, state)));
            }
        }
    }

    public void CountOpen(OperationRecord[] records, int sign)
    {
        foreach (var record in records)
        {
            _open.Add(sign, Tags(record));
        }
    }

    public void CountEnded(List<OperationRecord> records)
    {
        foreach (var record in records)
        {
            _ended.Add(1, Tags(record));
        }
    }

    private static KeyValuePair<string, object?>[] Tags(OperationRecord record) =>
    [
        new("type", record.Operation.TypeName.ToLowerInvariant()),
        new("state", record.State == OperationState.GoneByOperator ? "gone_by_operator" : record.State.ToString().ToLowerInvariant()),
    ];
}
