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
        Flag.Text("privileges", $"Some of {PrivilegeGrant.Forms}. Most amount to root on the machine.").FromCommandLineOnly();

    private static readonly Flag<bool> Replace =
        Flag.Bool("replace", false, "Removes the role's other privileges.").FromCommandLineOnly();

    public static readonly Command[] All =
    [
        SessionCalls.Verb("privilege", "list", "Lists the privileges of each role.", session => session.List<PrivilegeGrant>(
            "privileges", ["ROLE", "PRIVILEGES"], one => [one.Role, string.Join(',', one.Privileges)])),
        SessionCalls.Verb("privilege", "allow ROLE", "Adds privileges to a role, and so to the roles below it.", Allow, Names, Replace),
        SessionCalls.Verb("privilege", "revoke ROLE", "Removes a role's privileges. Tasks that run keep theirs.",
            session => session.Change(HttpMethod.Delete, $"privileges/{session.Name}")),
    ];

    private static async Task Allow(ServiceSession session)
    {
        var names = session.Values.Get(Names)?.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
        var role = session.Values.Positional[0];
        if (names.Length > 0 && !session.Values.Get(Replace))
        {
            var grants = await session.Read<PrivilegeGrant[]>("privileges");
            names = [.. grants.Where(grant => grant.Role == role).SelectMany(grant => grant.Privileges), .. names];
        }

        var answer = await session.Submit(HttpMethod.Put, "privileges", new PrivilegeGrant(role, names));
        session.Print(TerminalText.Escape(answer.Read<MessageAnswer>().Message) + "\n", answer.Text);
    }
}
