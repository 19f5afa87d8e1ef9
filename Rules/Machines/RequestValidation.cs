using System.Collections.Immutable;
using MesosOrleans.Flags;

namespace MesosOrleans.Machines;

/// <summary>The checks of operators' requests that need no knowledge of the cluster.</summary>
internal static class RequestValidation
{
    /// <summary>A reason is stored several times in each machine's history.</summary>
    private const int MaxReasonLength = 200;

    public static TimeSpan? Duration(double? seconds) => seconds is { } value ? TimeSpan.FromSeconds(value) : null;

    public static MachineRefusal UnknownMachine(string text) => new($"no machine or agent matches '{text}': 'mesos machines' lists them");

    public static MachineRefusal? Validate(DrainRequest request) => Names(request.Machines) ?? Reason(request.Reason)
        ?? Timeout(request.TimeoutSeconds, request.Force) ?? Seconds("max_grace_seconds", request.MaxGraceSeconds);

    public static MachineRefusal? Validate(UndrainRequest request) => Names(request.Machines) ?? Reason(request.Reason);

    public static MachineRefusal? Validate(RollRequest request) =>
        !MachineFlags.IsProgramName(request.Action)
            ? new($"'{request.Action}' is not the name of an action: expected {MachineFlags.NameExpected}")
        : request.Parallel < 1 ? new($"'parallel' is {request.Parallel}: expected 1 or more")
        : !Enum.IsDefined(request.Expect) ? new("'expect' must be one of none, restart and reboot")
        : request.Attributes.Select(pair => pair ?? "").FirstOrDefault(pair => pair.Split(':', 2) is not [not "", not ""]) is { } bad
            ? new($"'{bad}' is not an attribute: expected NAME:VALUE")
        : (request is { Machines.IsEmpty: true, Attributes.IsEmpty: false } ? null : Names(request.Machines)) ?? Reason(request.Reason)
            ?? Timeout(request.TimeoutSeconds, request.Force) ?? Seconds("max_grace_seconds", request.MaxGraceSeconds)
            ?? Seconds("probation_seconds", request.ProbationSeconds);

    private static MachineRefusal? Names(ImmutableArray<string> names) =>
        names.IsEmpty || names.Any(string.IsNullOrWhiteSpace) ? new("'machines' must list host names or agent IDs, none empty") : null;

    private static MachineRefusal? Reason(string? reason) =>
        reason?.Length > MaxReasonLength ? new($"'reason' has {reason.Length} characters: shorten it to {MaxReasonLength}") : null;

    private static MachineRefusal? Timeout(double? seconds, bool force) => seconds == 0 && !force
        ? new("a drain with a timeout of 0 would fail at once: give it more time, or force it")
        : Seconds("timeout_seconds", seconds);

    private static MachineRefusal? Seconds(string field, double? seconds) =>
        seconds is null || (seconds >= 0 && seconds <= MachineFlags.Longest.TotalSeconds)
            ? null
            : new($"'{field}' is {seconds}: expected 0 to {MachineFlags.Longest.TotalSeconds}");
}
