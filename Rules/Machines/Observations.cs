using System.Collections.Immutable;

namespace MesosOrleans.Machines;

/// <summary>Keeps each monitor's last observation of a machine until it expires. A healthy machine needs no record.</summary>
internal static class Observations
{
    /// <summary>These bound a machine's record.</summary>
    public const int MaxMonitors = 32, MaxTextLength = 200;

    public static IEnumerable<Observation> Errors(this MachineRecord record) =>
        record.Observations.Where(seen => seen.Level == ObservationLevel.Error);

    public static Observation? Error(this MachineRecord record) => record.Errors().FirstOrDefault();

    public static string Describe(this Observation seen) => $"{seen.Monitor}: {(seen.Message.Length > 0 ? seen.Message : "error")}";

    public static Observation Shortened(this Observation seen) =>
        seen with { Monitor = Shorten(seen.Monitor), Message = Shorten(seen.Message) };

    public static string Shorten(string? text) => string.Concat((text ?? "").EnumerateRunes().Take(MaxTextLength));

    public static void Observe(this MachineTable table, string name, Observation seen, bool isDurable)
    {
        var record = table[name];
        var before = record.Observations.FirstOrDefault(other => other.Monitor == seen.Monitor);
        var isKept = seen.Level != ObservationLevel.Ok || record.Outage?.Accusers.Contains(seen.Monitor) == true;
        if (isKept || before is not null)
        {
            var all = record.Observations.Where(other => other != before).Concat(isKept ? [seen] : []);
            ImmutableArray<Observation> worst =
                [.. all.OrderByDescending(other => other.Level).ThenBy(other => other.Monitor, StringComparer.Ordinal).Take(MaxMonitors)];
            Replace(table, record, worst, isDurable, $"{seen.Monitor} no longer reports an error");
        }
    }

    /// <summary>Takes in the agents' reports and task failures, and drops what has expired.</summary>
    public static void Refresh(this MachineTable table, TimeSpan lifetime)
    {
        var failing = FailingMachines.Find(table, lifetime);
        var reported = table.Survey.ByMachine
            .SelectMany(agents => Reported(table, agents.Key, lifetime), (agents, seen) => (agents.Key, seen));
        foreach (var (name, seen) in reported.Concat(failing.Select(pair => (pair.Key, pair.Value))))
        {
            table.Observe(name, seen, isDurable: false);
        }

        foreach (var record in table.Records)
        {
            var live = record.Observations.RemoveAll(seen =>
                seen.ExpiresAt <= table.Now || (seen.Monitor == FailingMachines.Monitor && seen.At <= record.ForgivenAt));
            if (live.Length < record.Observations.Length)
            {
                Replace(table, record, live, isDurable: false, "the observation has expired");
            }
        }
    }

    /// <summary>The worst result of each check among the machine's agents.</summary>
    public static IEnumerable<Observation> Reported(MachineTable table, string name, TimeSpan lifetime) => table.Survey.ByMachine[name]
        .Where(agent => agent.IsConnected() && agent.ReportAge < lifetime)
        .SelectMany(agent => agent.Report?.Observations ?? [], (agent, seen) =>
            seen with { At = table.Now - agent.ReportAge - agent.Report!.ProbeAge, ExpiresAt = table.Now - agent.ReportAge + lifetime })
        .OrderByDescending(seen => seen.Level).DistinctBy(seen => seen.Monitor);

    private static void Replace(MachineTable table, MachineRecord record, ImmutableArray<Observation> all, bool isDurable, string recovery)
    {
        var after = record with { Observations = all, Attributes = table.AttributesOf(record.Name) };
        table.Put(after, isDurable);
        var error = after.Error();
        if (record.Outage is null && (record.Error() is null) != (error is null))
        {
            var state = error is null ? MachineState.Up : MachineState.Sick;
            table.Record(record.Name, state, OutageOwner.Repair, RepairLadder.Name, error?.Describe() ?? recovery);
        }
    }
}
