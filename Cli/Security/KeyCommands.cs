using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Services;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Security.SessionCalls;

namespace MesosOrleans.Cli.Security;

/// <summary><c>mesos key</c>.</summary>
internal static class KeyCommands
{
    private static readonly Flag<bool> Force =
        Flag.Bool("force", false, "Goes on without stopped silos, and ends the logins that need the former key.").FromCommandLineOnly();

    public static readonly Command[] All =
    [
        Verb("key", "show", "Shows the cluster key's ID, and who still needs the former key.", Show),
        Verb("key", "rotate", "Takes the next of the two steps that replace the cluster key.", Rotate, Force),
    ];

    private static Task Rotate(ServiceSession session) => session.Change(HttpMethod.Post, $"key/rotate?force={session.Values.Get(Force)}");

    private static async Task Show(ServiceSession session)
    {
        var answer = await session.Get("key");
        var key = answer.Read<ClusterKeyAnswer>();
        List<string> lines = [$"The cluster key is {key.Id}."];
        if (key.Former is not null)
        {
            lines.Add($"The former key {key.Former} gives logins until the next 'mesos key rotate'.");
            lines.Add(key.Lagging is [] ? "No machine or local user needs it any more." : "These still need it:");
            lines.AddRange(key.Lagging.Select(name => $"  {name}"));
            lines.Add("Earlier logins by single sign-on end with it.");
        }

        session.Print(string.Concat(lines.Select(line => TerminalText.Escape(line) + "\n")), answer.Text);
    }
}
