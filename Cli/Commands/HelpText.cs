using System.Text;
using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Commands;

/// <summary>What <c>mesos help</c> says, and what a mistyped command is told.</summary>
internal static class HelpText
{
    private static readonly (string Title, string Names)[] Sections =
    [
        ("Run applications", "service job deployments secret status describe logs exec cp port-forward ps top"),
        ("Run single tasks, and read their files", "execute batch tasks kill ls cat tail"),
        ("Log in and set up this command", "login logout whoami cluster config completion version help"),
        ("Start a cluster", "local init silo agent doctor migrate"),
        ("Manage machines", "agents machines node drain undrain maintenance"),
        ("Manage access", "team user sso token publish privilege audit ca key"),
        ("Share resources", "queue usage roles quota volumes reserve unreserve"),
        ("Inspect and protect a cluster", "state events frameworks offers resolve log backup restore"),
        ("Develop MesosOrleans", "bench sim fuzz"),
    ];

    public static string Overview(IReadOnlyList<Command> commands)
    {
        var text = new StringBuilder("Usage: mesos COMMAND [flags]\n");
        foreach (var (title, names) in Sections)
        {
            var listed = names.Split(' ').SelectMany(name => commands.Where(command => command.Name == name)).ToList();
            if (listed is []) continue;

            text.Append('\n').Append(title).Append(":\n");
            foreach (var command in listed)
            {
                text.Append("  ").Append(command.Name.PadRight(14)).Append(command.Summary).Append('\n');
            }
        }

        text.Append(
            """

            Examples:
              mesos local                         # starts a cluster on this machine
              mesos service run shop.yaml         # deploys or updates what the file describes
              mesos status                        # says what is wrong, and why
              mesos logs -f shop/web              # follows all copies of a service
              mesos service rollback shop/web     # undoes an update

            'mesos help COMMAND' lists the flags of a command. Write flags as --name=value.
            --master defaults to your login or 127.0.0.1:5050; MESOS_MASTER or 'mesos config master' changes that.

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
