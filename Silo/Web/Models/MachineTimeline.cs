using MesosOrleans.Machines;
using MesosOrleans.Operators;

namespace MesosOrleans.Pages;

internal sealed record MachinesModel(MachinesView View, MaintenanceSchedule Schedule);

/// <summary>A bar of the timeline. Its position and width are percentages, and its kind is a CSS class.</summary>
public sealed record TimelineBar(double Left, double Width, string Kind, string Title);

public sealed record TimelineLane(string Label, IReadOnlyList<TimelineBar> Bars);

/// <summary>Lays out maintenance windows and the machines' histories between two times.</summary>
internal sealed class MachineTimeline(DateTimeOffset from, DateTimeOffset to)
{
    /// <summary>One lane for each window that overlaps the range and has a wanted machine.</summary>
    public IEnumerable<TimelineLane> Windows(MaintenanceSchedule schedule, Func<string, bool> isWanted)
    {
        foreach (var window in schedule.Windows.OrderBy(window => window.Unavailability.StartsAt))
        {
            var (start, end) = (window.Unavailability.StartsAt, window.Unavailability.EndsAt);
            var title = $"Window from {ResourceText.Moment(start)} " + (end is { } at ? $"to {ResourceText.Moment(at)}" : "without end");
            if (window.MachineIds.Select(id => id.Hostname is { Length: > 0 } host ? host : id.Ip!).Where(isWanted).ToList()
                    is [var first, ..] names
                && Bar(start, end ?? DateTimeOffset.MaxValue, "window", title) is { } bar)
            {
                yield return new(names.Count == 1 ? first : $"{first} and {names.Count - 1} more", [bar]);
            }
        }
    }

    /// <summary>One lane for each machine that was not up in the range, the latest change first.</summary>
    public IEnumerable<TimelineLane> Outages(IEnumerable<MachineView> machines, DateTimeOffset now) => machines
        .Where(machine => !machine.History.IsEmpty).OrderByDescending(machine => machine.History[^1].At)
        .Select(machine => new TimelineLane(machine.Name, [.. Bars(machine, now)])).Where(lane => lane.Bars.Count > 0);

    private IEnumerable<TimelineBar> Bars(MachineView machine, DateTimeOffset now)
    {
        foreach (var (change, end) in machine.History.Zip(machine.History.Skip(1).Select(next => next.At).Append(now)))
        {
            var kind = change.State is MachineState.Sick or MachineState.Failed ? "trouble" : change.Owner.ToString().ToLowerInvariant();
            var title = $"{change.State} from {ResourceText.Moment(change.At)} by {change.By}: {change.Message}";
            if (change.State != MachineState.Up && Bar(change.At, end, kind, title) is { } bar)
            {
                yield return bar;
            }
        }
    }

    private TimelineBar? Bar(DateTimeOffset start, DateTimeOffset end, string kind, string title) =>
        end < from || start > to ? null : new(Percent(start), Math.Max(0, Percent(end) - Percent(start)), kind, title);

    private double Percent(DateTimeOffset at) => Math.Clamp((at - from) / (to - from), 0, 1) * 100;
}
