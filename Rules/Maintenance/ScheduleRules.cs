using System.Collections.Immutable;
using System.Net;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.Maintenance;

/// <summary>The outcome of an operator's request.</summary>
internal abstract record ScheduleChange
{
    /// <param name="Machines">The schedule afterwards, by <see cref="MachineId.Key"/>.</param>
    public sealed record Accepted(Dictionary<string, ScheduledMachine> Machines) : ScheduleChange;

    public sealed record Refused(string Message) : ScheduleChange;

    /// <summary>The request was for another revision of the schedule.</summary>
    public sealed record Outdated : ScheduleChange;
}

/// <summary>
/// Moves machines between UP, DRAINING and DOWN (Mesos 1.11, <c>src/master/maintenance.cpp</c>). A request is taken whole or not at
/// all, and the clock changes nothing. Unlike Mesos, an ID with only one field matches agents, and an address may be IPv6.
/// </summary>
internal static class ScheduleRules
{
    /// <summary>What an agent on a DOWN machine is told.</summary>
    public const string MachineDown = "Machine is `DOWN`";

    private const int HostnameLengthMax = 255;

    public static ScheduleChange Replace(IReadOnlyDictionary<string, ScheduledMachine> current, MaintenanceSchedule schedule)
    {
        var next = new Dictionary<string, ScheduledMachine>();
        foreach (var (index, window) in schedule.Windows.Index())
        {
            if (window.MachineIds.IsEmpty)
            {
                return new ScheduleChange.Refused($"List of machines in the maintenance window is empty (window {index + 1})");
            }

            if (window.Unavailability.Duration?.Nanoseconds < 0)
            {
                return new ScheduleChange.Refused($"Unavailability 'duration' is negative (window {index + 1})");
            }

            foreach (var (position, id) in window.MachineIds.Index())
            {
                if (Validate(id) is { } refusal)
                {
                    return refusal;
                }

                var key = id.Key;
                if (!next.TryAdd(key, new(id, window.Unavailability, index, position, current.GetValueOrDefault(key)?.IsDown == true)))
                {
                    return Refuse(id, "appears more than once in the schedule");
                }
            }
        }

        return current.FirstOrDefault(pair => pair.Value.IsDown && !next.ContainsKey(pair.Key)).Value is { } dropped
            ? Refuse(dropped.Id, "is deactivated and cannot be removed from the schedule; bring it up first")
            : new ScheduleChange.Accepted(next);
    }

    /// <summary>Takes DRAINING machines down, or brings DOWN machines up, which removes them from the schedule.</summary>
    public static ScheduleChange SetMode(IReadOnlyDictionary<string, ScheduledMachine> current, ImmutableArray<MachineId> ids, bool isDown)
    {
        var (next, seen) = (new Dictionary<string, ScheduledMachine>(current), new HashSet<string>());
        foreach (var id in ids)
        {
            var machine = current.GetValueOrDefault(id.Key);
            var refusal = Validate(id) ?? (seen.Add(id.Key), machine?.IsDown, isDown) switch
            {
                (false, _, _) => Refuse(id, "appears more than once in the list"),
                (_, null, _) => Refuse(id, "is not part of a maintenance schedule"),
                (_, true, true) => Refuse(id, "is not in DRAINING mode and cannot be brought down"),
                (_, false, false) => Refuse(id, "is not in DOWN mode and cannot be brought up"),
                _ => null,
            };
            if (refusal is not null)
            {
                return refusal;
            }

            if (isDown)
            {
                next[id.Key] = machine! with { IsDown = true };
            }
            else
            {
                next.Remove(id.Key);
            }
        }

        return ids.IsEmpty ? new ScheduleChange.Refused("List of machines is empty") : new ScheduleChange.Accepted(next);
    }

    /// <summary>The most specific ID that matches the agent gives the window. Any that is DOWN takes the agent down.</summary>
    public static MaintenanceNotice NoticeFor(MachineId agent, long revision, Func<string, ScheduledMachine?> find)
    {
        var matches = agent.MatchingKeys().Select(find).OfType<ScheduledMachine>().ToList();
        return new(revision, matches.FirstOrDefault()?.Unavailability, matches.Exists(machine => machine.IsDown));
    }

    public static MaintenanceSchedule ToSchedule(IEnumerable<ScheduledMachine> machines) => new()
    {
        Windows = [.. InOrder(machines).GroupBy(machine => machine.Window).Select(window => new MaintenanceWindow
        {
            MachineIds = [.. window.Select(machine => machine.Id)],
            Unavailability = window.First().Unavailability,
        })],
    };

    public static MaintenanceStatus ToStatus(IEnumerable<ScheduledMachine> machines, IEnumerable<InverseOfferAnswer> answers)
    {
        // The window is part of the key, because a framework's grain may not have heard of a new window yet.
        var statuses = answers.SelectMany(answer => answer.Offer.Machine.MatchingKeys(), (answer, key) => (answer, key))
            .ToLookup(pair => (pair.key, pair.answer.Offer.Unavailability), pair => StatusOf(pair.answer));
        var byMode = InOrder(machines).ToLookup(machine => machine.IsDown);
        return new()
        {
            DownMachines = [.. byMode[true].Select(machine => machine.Id)],
            DrainingMachines = [.. byMode[false].Select(machine =>
                new DrainingMachinePart(machine.Id) { Statuses = [.. statuses[(machine.Id.Key, machine.Unavailability)]] })],
        };
    }

    private static InverseOfferStatusPart StatusOf(InverseOfferAnswer answer) =>
        new(answer.IsAccepted ? InverseOfferStatus.Accept : InverseOfferStatus.Decline, answer.Offer.FrameworkId,
            answer.At - DateTimeOffset.UnixEpoch);

    private static IEnumerable<ScheduledMachine> InOrder(IEnumerable<ScheduledMachine> machines) =>
        machines.OrderBy(machine => (machine.Window, machine.Position));

    private static ScheduleChange.Refused? Validate(MachineId id) => id switch
    {
        { Hostname: null or "", Ip: null or "" } => new("Both 'hostname' and 'ip' for a machine are empty"),
        { Hostname.Length: > HostnameLengthMax } => Refuse(id, $"has a 'hostname' of more than {HostnameLengthMax} characters"),
        { Hostname: { } name } when name.Any(c => char.IsWhiteSpace(c) || char.IsControl(c)) =>
            Refuse(id, "has white space or a control character in its 'hostname'"),
        // Addresses are compared as text, so a form such as 10.1 would never match.
        { Ip: { Length: > 0 } ip } when !IPAddress.TryParse(ip, out var address) || address.ToString() != ip =>
            Refuse(id, "has an invalid 'ip'; write it like 10.0.0.1 or fd00::1"),
        _ => null,
    };

    private static ScheduleChange.Refused Refuse(MachineId id, string problem) => new($"Machine '{id}' {problem}");
}
