using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>The kernel's only wall around abstract Unix sockets on a shared network (landlock(7)).</summary>
internal static unsafe class Landlock
{
    private const int CreateRulesetNumber = 444, RestrictSelfNumber = 446, AsksVersion = 1, RulesetWords = 3;

    /// <summary>Linux 6.12 has this version.</summary>
    private const int FirstVersionWithScopes = 6;

    private const ulong AbstractUnixSockets = 1;

    public static bool CanScopeSockets { get; } = Native.syscall(CreateRulesetNumber, 0, 0, AsksVersion) >= FirstVersionWithScopes;

    /// <summary>
    /// Puts this thread, and all that it starts from now on, into a new domain. They can reach only the abstract sockets of that domain,
    /// and can trace or enter only its processes.
    /// </summary>
    public static bool ScopeSockets()
    {
        var attributes = stackalloc ulong[RulesetWords] { 0, 0, AbstractUnixSockets };
        var ruleset = (int)Native.syscall(CreateRulesetNumber, (nint)attributes, RulesetWords * sizeof(ulong), 0);
        var isScoped = ruleset >= 0 && Native.syscall(RestrictSelfNumber, ruleset, 0, 0) == 0;
        Native.close(ruleset);
        return isScoped;
    }
}
