using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Security;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>The subcommands of <c>mesos privilege</c>.</summary>
internal static class PrivilegeCommands
{
    private static readonly Flag<string?> Names =
        Flag.Text("privileges", $"Some of {string.Join(", ", Protocol.Privileges.Names)}. Most amount to root on the machine.")
            .FromCommandLineOnly();

    public static readonly Command[] All =
    [
        SessionCalls.Verb("privilege", "list", "Lists the privileges of each role.", session => session.List<PrivilegeGrant>(
            "privileges", ["ROLE", "PRIVILEGES"], one => [one.Role, string.Join(',', one.Privileges)])),
        SessionCalls.Verb("privilege", "allow ROLE", "Replaces the privileges of a role and the roles below it.", Allow, Names),
        SessionCalls.Verb("privilege", "revoke ROLE", "Removes a role's privileges. Tasks that run keep theirs.",
            session => session.Change(HttpMethod.Delete, $"privileges/{session.Name}")),
    ];

    private static async Task Allow(ServiceSession session)
    {
        var names = session.Values.Get(Names)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        var answer = await session.Submit(HttpMethod.Put, "privileges", new PrivilegeGrant(session.Values.Positional[0], names));
        session.Print(TerminalText.Escape(answer.Read<MessageAnswer>().Message) + "\n", answer.Text);
    }
}
