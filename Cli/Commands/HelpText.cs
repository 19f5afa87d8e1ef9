using System.Text;
using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Commands;

/// <summary>What <c>mesos help</c> says, and what a mistyped command is told.</summary>
internal static class HelpText
{
    public static string Overview(IReadOnlyList<Command> commands)
    {
        var text = new StringBuilder("Usage: mesos COMMAND [flags]\n\n");
        foreach (var command in commands)
        {
            text.Append("  ").Append(command.Name.PadRight(12)).Append(command.Summary).Append('\n');
        }

        text.Append(
            """

            'mesos help COMMAND' lists the flags of a command. Write flags as --name=value.
            To omit --master, set MESOS_MASTER=HOST:PORT or run 'mesos config master HOST:PORT'.

            Exit codes: 0 success; 1 failure; 2 invalid command line or input file; 124 --timeout expired;
            130 interrupted. 'mesos execute' exits with its task's code, or with 128+n if signal n ended the task.

            """);
        return text.ToString();
    }

    public static string Unknown(string name, IReadOnlyList<Command> commands)
    {
        var near = NearestName.Find(name, commands.Select(command => command.Name));
        return $"mesos: unknown command '{name}'" + (near is null ? "" : $"; did you mean '{near}'?") + "\nsee mesos help";
    }
}
