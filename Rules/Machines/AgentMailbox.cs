namespace MesosOrleans.Machines;

/// <summary>Passes an agent's reports and the planner's orders between them, in the slave grain. Both sides poll it.</summary>
internal sealed class AgentMailbox
{
    /// <summary>The planner renews its watch in each round, so an order that it no longer stands by lapses.</summary>
    private static readonly TimeSpan WatchLifetime = TimeSpan.FromSeconds(30);

    /// <summary>Bounds what one agent can make the masters keep.</summary>
    private const int MaxActions = 256;

    private static readonly TimeSpan MaxClockOffset = TimeSpan.FromDays(365 * 1000);

    private (MachineReport? Value, DateTimeOffset At) _report;
    private (MachineWatch? Value, DateTimeOffset At) _watch;

    /// <summary>The last report ends a problem, or shows one, which a new planner may not know.</summary>
    public bool HasNews { get; private set; }

    /// <summary>The last report only repeats that all is well, so those who follow the agent need not ask again.</summary>
    public bool IsRepeat { get; private set; }

    public MachineReport? LastReport => _report.Value;

    public MachineWatch? Report(MachineReport report, DateTimeOffset now)
    {
        HasNews = report.Observations.Concat(_report.Value?.Observations ?? []).Any(seen => seen.Level != ObservationLevel.Ok);
        var before = _report.Value;
        var worst = report.Observations.OrderByDescending(seen => seen.Level).Take(Observations.MaxMonitors);
        _report = (report with
        {
            Actions = [.. report.Actions.Where(Flags.MachineFlags.IsProgramName).Take(MaxActions)],
            Observations = [.. worst.Select(Observations.Shortened)],
            ProbeAge = TimeSpan.FromTicks(Math.Clamp(report.ProbeAge.Ticks, 0, Flags.MachineFlags.Longest.Ticks)),
            Run = report.Run is { } run ? run with { Message = Observations.Shorten(run.Message) } : null,
            Version = report.Version is null ? null : Observations.Shorten(report.Version),
            ClockOffset = report.ClockOffset is { } offset
                ? TimeSpan.FromTicks(Math.Clamp(offset.Ticks, -MaxClockOffset.Ticks, MaxClockOffset.Ticks))
                : null,
        }, now);
        IsRepeat = !HasNews && before is not null && SaysTheSame(before, _report.Value);
        var watch = now - _watch.At < WatchLifetime ? _watch.Value : null;
        if (!report.WantsTime) return watch;

        return (watch ?? new(null) { IsOnlyTime = true }) with { SiloTime = now };
    }

    public InspectedAgent Inspect(InspectedAgent agent, MachineWatch? watch, DateTimeOffset now)
    {
        _watch = (watch, now);
        return _report.Value is null ? agent : agent with { Report = _report.Value, ReportAge = now - _report.At };
    }

    /// <summary>The boot ID and the version change only with the agent's process.</summary>
    private static bool SaysTheSame(MachineReport before, MachineReport after) =>
        before.Incarnation == after.Incarnation && before.Run == after.Run && before.Actions.SequenceEqual(after.Actions)
        && before.Observations.SequenceEqual(after.Observations) && WholeSeconds(before.ClockOffset) == WholeSeconds(after.ClockOffset);

    private static long? WholeSeconds(TimeSpan? offset) => (long?)offset?.TotalSeconds;
}
