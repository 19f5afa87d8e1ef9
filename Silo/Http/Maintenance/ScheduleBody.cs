using System.Text.Json;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Http.Maintenance;

/// <summary>
/// Turns the body of a maintenance endpoint into the operator call. It refuses unknown fields: a mistyped <c>windows</c> would clear
/// the schedule, and a mistyped <c>ip</c> would match more agents.
/// </summary>
internal static class ScheduleBody
{
    private static readonly Dictionary<string, string[]> Fields = new()
    {
        ["schedule"] = ["windows"],
        ["windows"] = ["machine_ids", "unavailability"],
        ["machine_ids"] = ["hostname", "ip"],
        ["machines"] = ["hostname", "ip"],
        ["unavailability"] = ["start", "duration"],
        ["start"] = ["nanoseconds"],
        ["duration"] = ["nanoseconds"],
    };

    /// <exception cref="MessageException">The JSON does not fit the call.</exception>
    public static MasterCall ToCall(MasterCallType type, JsonElement body)
    {
        if (type is MasterCallType.UpdateMaintenanceSchedule)
        {
            var schedule = MaintenanceScheduleCodec.Instance.FromJson(body, Dialect.V1);
            ValidateFields("schedule", body);
            return new() { Type = type, UpdateMaintenanceSchedule = new(schedule) };
        }

        var machines = body.ValueKind is JsonValueKind.Array
            ? new MachinesPart { Machines = [.. body.EnumerateArray().Select(id => MachineIdCodec.Instance.FromJson(id, Dialect.V1))] }
            : throw new MessageException("""expected an array of machines, such as [{"hostname": "node1"}]""");
        ValidateFields("machines", body);
        return type is MasterCallType.StartMaintenance
            ? new() { Type = type, StartMaintenance = machines }
            : new() { Type = type, StopMaintenance = machines };
    }

    private static void ValidateFields(string name, JsonElement value)
    {
        if (value.ValueKind is JsonValueKind.Array)
        {
            foreach (var item in value.EnumerateArray())
            {
                ValidateFields(name, item.ValueKind is JsonValueKind.Null ? throw new MessageException($"'{name}' contains null") : item);
            }
        }
        else if (value.ValueKind is JsonValueKind.Object && Fields.TryGetValue(name, out var known))
        {
            foreach (var field in value.EnumerateObject())
            {
                var child = Array.Find(known, field.NameEquals)
                    ?? throw new MessageException($"unknown field '{field.Name}' in '{name}'; expected {string.Join(" or ", known)}");
                ValidateFields(child, field.Value);
            }
        }
    }
}
