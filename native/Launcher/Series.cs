namespace MesosOrleans.Launcher;

/// <summary>
/// One command after the other: a launcher takes longer to start than a shell does. The first comes with the command line; after a short one the launcher says <c>idle</c>,
/// if it may go on, and the agent orders the next or hangs up.
/// </summary>
internal static unsafe class Series
{
    /// <summary>Bounds its memory: nothing is given back between commands, and the last may run for months.</summary>
    private const int CommandsMax = 32;

    /// <summary>Milliseconds of a clock tick. The times of former commands count as those of the present one, to who asks the kernel: below a tick it shows none.</summary>
    private const int Tick = 10;

    public static int Run(LauncherArguments arguments)
    {
        var control = new ControlChannel(arguments.ControlFd);
        var environment = Command.OwnEnvironment(1);
        for (var number = 1; ; number++)
        {
            var supervisor = new Supervisor(arguments, control, environment);
            var end = supervisor.Run();
            var (user, system) = Native.TimesOfChildren();
            var goesOn = supervisor.Record(end) && supervisor.IsUndisturbed
                && arguments is { GoesOn: true, HasInside: false } && number < CommandsMax && user < Tick && system < Tick;
            if (goesOn && number == 1) OwnCommandLine.Blank();
            supervisor.Tell(goesOn ? end + "\nidle " + Native.getpid() : end);
            if (!goesOn || control.ReceiveOrder() is not { } order) return 0;
            supervisor.Close();
            if (Begin(order, control, out environment) is not { } next) return 0;
            arguments = next;
        }
    }

    /// <summary>An order is the working directory, the variables, an empty word, and what a command line would hold. Null: the agent was told why it cannot be.</summary>
    private static LauncherArguments? Begin(string[] order, ControlChannel control, out byte** environment)
    {
        var variables = Array.IndexOf(order, "", 1);
        environment = Command.Strings(order.AsSpan(1..variables));
        var arguments = LauncherArguments.Parse(order.AsSpan(variables + 1), out var error);
        if (arguments is not null && Native.chdir(order[0]) == 0) return arguments;
        control.Send(arguments is null ? FailureReport.Of(0, error) : FailureReport.Of(Native.Errno, "cannot start in " + order[0]));
        return null;
    }
}
