using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Machines;

/// <summary>The flags that a drain and a roll share.</summary>
internal static class DrainOptions
{
    public static readonly Flag<string?> Reason = Flag.Text("reason", "Reason to record in the machines' history.").FromCommandLineOnly();

    public static readonly Flag<TimeSpan?> Deadline =
        Duration("deadline", "Time after which a drain that still waits fails. Defaults to the silos' --drain_timeout.");

    public static readonly Flag<bool> Force =
        Flag.Bool("force", false, "At the deadline, kills the remaining tasks instead of failing.").FromCommandLineOnly();

    public static readonly Flag<TimeSpan?> MaxGracePeriod = Duration("max_grace_period", "Limits the time that a killed task has to exit.");

    public static readonly Flag<bool> Wait =
        Flag.Bool("wait", true, "Shows progress until the end. With --no-wait, returns once the request is stored.").FromCommandLineOnly();

    public static readonly Flag[] All = [Reason, Deadline, Force, MaxGracePeriod, Wait];

    public static Flag<TimeSpan?> Duration(string name, string help) =>
        Flag.OptionalValue(name, FlagKinds.Duration(TimeSpan.Zero, MachineFlags.Longest, TimeSpan.FromMinutes(10)), help)
            .FromCommandLineOnly();
}
