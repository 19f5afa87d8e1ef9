using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Security;
using MesosOrleans.Flags;
using MesosOrleans.Routing;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>The subcommands of <c>mesos publish</c>.</summary>
internal static class PublishCommands
{
    private static readonly Flag<string?> Ports =
        Flag.Text("ports", "Ports for TCP, or for HTTP without a host name, as in 5432,8000-8099.").FromCommandLineOnly();

    private static readonly Flag<string?> Hosts =
        Flag.Text("hosts", "Host names, as in shop.example.com,*.shop.example.com.").FromCommandLineOnly();

    private static readonly Flag<string> SharedPorts =
        Flag.Text("shared_ports", "80,443", "Further ports on which these host names may be served.").FromCommandLineOnly();

    public static readonly Command[] All =
    [
        SessionCalls.Verb("publish", "list", "Lists what each role may publish.", session => session.List<PublishGrant>(
            "grants", ["ROLE", "PORTS", "HOSTS", "SHARED_PORTS"],
            one => [one.Role, string.Join(',', one.Ports), string.Join(',', one.Hosts), string.Join(',', one.SharedPorts)])),
        SessionCalls.Verb(
            "publish", "allow ROLE", "Replaces the grant of a role and the roles below it.", Allow, Ports, Hosts, SharedPorts),
        SessionCalls.Verb("publish", "revoke ROLE", "Removes a grant that no service needs.",
            session => session.Change(HttpMethod.Delete, $"grants/{session.Name}")),
    ];

    private static async Task Allow(ServiceSession session)
    {
        var (values, hosts) = (session.Values, Items(session.Values.Get(Hosts)));
        if (hosts is [] && values.IsGiven(SharedPorts)) throw new CliException("--shared_ports needs --hosts", ExitCodes.BadUsage);
        var grant =
            new PublishGrant(values.Positional[0], Items(values.Get(Ports)), hosts, hosts is [] ? [] : Items(values.Get(SharedPorts)));
        var answer = await session.Submit(HttpMethod.Put, "grants", grant);
        session.Print(TerminalText.Escape(answer.Read<MessageAnswer>().Message) + "\n", answer.Text);
    }

    private static string[] Items(string? list) =>
        list?.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries) ?? [];
}
