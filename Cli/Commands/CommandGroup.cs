using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Commands;

/// <summary>Chooses the subcommand of a command such as <c>mesos service</c>. The first one is the default.</summary>
internal static class CommandGroup
{
    public static async Task<int> Run(string group, Command[] commands, string[] args)
    {
        if (args is ["--help" or "-h", ..])
        {
            await Console.Out.WriteAsync($"Usage: mesos {group} [COMMAND] [flags]\n\n"
                + string.Concat(commands.Select(command => $"  {command.Name,-15}{command.Summary}\n"))
                + $"\n'mesos {group} COMMAND --help' lists the flags of a command.\n");
            return ExitCodes.Ok;
        }

        // In "--master HOST status", HOST is a flag's value.
        var at = 0;
        while (at < args.Length && args[at].StartsWith('-'))
        {
            at += commands[0].Flags!().TryGet(args[at].TrimStart('-'), out var flag) && !flag.IsBoolean ? 2 : 1;
        }

        var name = args.ElementAtOrDefault(at) ?? commands[0].Name;
        if (Array.Find(commands, command => command.Name == name) is { } chosen)
        {
            return await chosen.Run([.. args.Where((_, index) => index != at)]);
        }

        var hint = NearestName.Find(name, commands.Select(command => command.Name)) is { } near ? $"; did you mean '{near}'?" : "";
        return ProgramFlags.Refuse($"mesos {group}", $"unknown command '{TerminalText.Escape(name)}'{hint}");
    }
}
