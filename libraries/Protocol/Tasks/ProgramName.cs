using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>The <c>argv[0]</c> of a command without a shell. Programs such as BusyBox choose what to do by it.</summary>
internal static class ProgramName
{
    /// <summary><c>mesos-executor --exec PROGRAM NAME ARGUMENT...</c> stands in for <c>exec -a</c>, which POSIX shells lack.</summary>
    public const string ExecOption = "--exec";

    public static string? Of(CommandInfo? command) => command is { Shell: false, Arguments: [var name, ..] } ? name : null;

    /// <summary>True if the name is neither the program's path nor its file name.</summary>
    public static bool IsCustom(CommandInfo? command) =>
        Of(command) is { } name && command!.Value.Length > 0 && name != command.Value && name != Path.GetFileName(command.Value);

    /// <summary>The words with which a shell starts a program under a custom name; null if the command has none.</summary>
    public static string[]? ExecWords(CommandInfo? command, string executor) => IsCustom(command)
        ? [executor, ExecOption, command!.Value, .. command.Arguments]
        : null;
}
