using System.Collections.Immutable;

namespace MesosOrleans.Flags;

/// <summary>The flags for drains, rolling maintenance and repair.</summary>
internal static class MachineFlags
{
    public const string NameExpected = "up to 64 letters, digits, '.', '_' and '-', beginning with a letter or digit";

    private const string LimitExpected = "a whole number or percentage above 0, for example 2 or 10%";
    private const string LimitsExpected = "ATTRIBUTE:LIMIT pairs separated by commas, for example rack:1,zone:20%";

    public static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly FlagKind<CountOrPercent> Limit = new("LIMIT", LimitExpected, ParseLimit);

    private static readonly FlagKind<ImmutableArray<string>> Names =
        new("NAMES", "action names separated by commas, for example restart,reboot", ParseNames);

    private static readonly FlagKind<string> Folder = FlagKinds.Path with
    {
        Parse = text => Directory.Exists(text)
            ? Path.GetFullPath(text)
            : throw new FormatException($"'{text}' is not a directory: create it, or leave the flag out"),
    };

    public static readonly Flag<CountOrPercent> MaxOut = Flag.Of("max_machines_out", Limit, "10%",
        "Number or percentage of machines that drains, rolls and repair may take out at once. One is always allowed.");

    public static readonly Flag<ImmutableDictionary<string, CountOrPercent>> MaxOutPer = Flag.Of(
        "max_machines_out_per", new FlagKind<ImmutableDictionary<string, CountOrPercent>>("LIMITS", LimitsExpected, ParseLimits), "",
        "Limits the machines that are out for each value of an agent attribute, for example rack:1,zone:20%.");

    public static readonly Flag<TimeSpan> DrainTimeout = Flag.Duration("drain_timeout", "1hrs",
        "Default time that a drain waits for the disruption budget.", Second, Longest);

    public static readonly Flag<TimeSpan> ActionTimeout = Flag.Duration("action_timeout", "15mins",
        "Time for an action to finish, and then again for its machine to come back healthy.", Second, Longest);

    public static readonly Flag<TimeSpan> Probation = Flag.Duration("machine_probation", "30secs",
        "Time that a machine must stay healthy after an action before it is offered again.", TimeSpan.Zero, Longest);

    public static readonly Flag<string> Repair = Flag.Choice("repair", "report",
        "What to do about sick machines: 'act' repairs them, and 'report' only shows the planned repair.", "off", "report", "act");

    public static readonly Flag<ImmutableArray<string>> RepairActions = Flag.Of("repair_actions", Names, "",
        "Comma-separated actions that repair tries in order on a drained machine.");

    public static readonly Flag<ImmutableArray<string>> DestructiveActions = Flag.Of("repair_destructive_actions", Names, "",
        "Those of --repair_actions that erase data. Repair never runs them on a machine that may have persistent volumes.");

    public static readonly Flag<CountOrPercent> MaxSick = Flag.Of("repair_max_sick", Limit, "20%",
        "Number or percentage of sick machines above which repair works on only one.");

    public static readonly Flag<TimeSpan> ObservationLifetime = Flag.Duration("observation_lifetime", "10mins",
        "Time after which an observation of a machine expires.", TimeSpan.FromMinutes(1), Longest);

    public static readonly Flag<string?> SiloActionsDir = Flag.Optional("silo_actions_dir", Folder,
        "Directory of programs that rolls and repair may run on this silo, by file name. Give all silos the same programs.").AsPath();

    public static readonly Flag<string?> ActionsDir = Flag.Optional("actions_dir", Folder,
        "Directory of programs that rolls and repair may run on this machine, by file name.").AsPath();

    public static readonly Flag<string?> ProbesDir = Flag.Optional("probes_dir", Folder,
        "Directory of programs that check this machine. Exit code 0 is healthy, 1 is sick, and any other is unknown.").AsPath();

    public static readonly Flag<TimeSpan> ProbeInterval = Flag.Duration("probe_interval", "30secs",
        "Time between runs of the probes and the disk check.", Second, TimeSpan.FromDays(1));

    public static readonly Flag<TimeSpan> ProbeTimeout = Flag.Duration("probe_timeout", "10secs",
        "Time after which a probe is killed and its result is unknown.", TimeSpan.FromMilliseconds(100), TimeSpan.FromHours(1));

    public static readonly ImmutableArray<Flag> OfSilo =
    [
        MaxOut, MaxOutPer, DrainTimeout, ActionTimeout, Probation, Repair, RepairActions, DestructiveActions, MaxSick, ObservationLifetime,
        SiloActionsDir,
    ];

    public static readonly ImmutableArray<Flag> OfAgent = [ActionsDir, ProbesDir, ProbeInterval, ProbeTimeout];

    public static bool IsProgramName(string? name) => name is { Length: > 0 and <= 64 }
        && char.IsAsciiLetterOrDigit(name[0]) && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-');

    public static string? DestructiveActionsAreUsed(FlagValues values) =>
        values.Get(DestructiveActions).Except(values.Get(RepairActions)).FirstOrDefault() is { } name
            ? $"--repair_destructive_actions names '{name}', which is not in --repair_actions: correct the name or remove it"
            : null;

    private static string[] Split(string text) =>
        text.Split([',', '\n'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    private static CountOrPercent ParseLimit(string text) => CountOrPercent.Read(text) is { Value: > 0 } limit
        ? limit
        : throw new FormatException($"'{text}' is not a limit: expected {LimitExpected}");

    private static ImmutableDictionary<string, CountOrPercent> ParseLimits(string text) =>
        Split(text).Aggregate(ImmutableDictionary<string, CountOrPercent>.Empty, (limits, pair) =>
            pair.Split(':', StringSplitOptions.TrimEntries) is [{ Length: > 0 } name, var limit] && !limits.ContainsKey(name)
                ? limits.Add(name, ParseLimit(limit))
                : throw new FormatException($"'{pair}' is malformed or repeats an attribute: expected {LimitsExpected}"));

    private static ImmutableArray<string> ParseNames(string text) =>
        Split(text).Aggregate(ImmutableArray<string>.Empty, (names, name) =>
            !IsProgramName(name) ? throw new FormatException($"'{name}' is not the name of an action: expected {NameExpected}")
            : names.Contains(name) ? throw new FormatException($"'{name}' appears twice: name each action once")
            : names.Add(name));
}
