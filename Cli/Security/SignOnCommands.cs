using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Services;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Security.SessionCalls;

namespace MesosOrleans.Cli.Security;

/// <summary><c>mesos sso</c>.</summary>
internal static class SignOnCommands
{
    private static readonly Flag<string?> Issuer = Text("issuer", "The URL of the OpenID Connect provider.");

    private static readonly Flag<string?> ClientId = Text("client_id", "The cluster's client ID at the provider.");

    private static readonly Flag<string?> ClientSecret =
        Text("client_secret", "The client's secret, best as file://PATH. A public client has none.").AsSecret().AsVerbatim();

    private static readonly Flag<string?> ProviderCa =
        Text("provider_ca", "A file with the CA of the provider's certificate, if the silos' system does not trust it.").AsPath();

    private static readonly Flag<string?> Url =
        Text("url", "Where browsers reach the cluster, as in https://mesos.example.com:5050. It makes the one redirect URI.");

    private static readonly Flag<string?> Scopes =
        Text("scopes", "Comma-separated scopes. Defaults to profile and email, and groups if the provider offers it.");

    private static readonly Flag<string?> NameClaim =
        Text("name_claim", "The claim that names a new user. Defaults to preferred_username, and else email.");

    private static readonly Flag<string?> GroupsClaim =
        Text("groups_claim", "The claim with a user's groups, or a path such as realm_access.roles. Defaults to groups.");

    private static readonly Flag<TimeSpan?> LoginLifetime = Flag.OptionalValue(
        "login_lifetime", FlagKinds.Duration(TimeSpan.FromSeconds(10), TimeSpan.FromDays(30), TimeSpan.FromHours(12)),
        "Time after which a user must log in at the provider again. Defaults to 12 hours.").FromCommandLineOnly();

    public static readonly Command[] All =
    [
        Verb("sso", "show", "Shows the login provider, and the rights of its groups.", Show),
        Verb(
            "sso", "set", "Sets the login provider. A flag that is left out keeps its value.", Set,
            Issuer, ClientId, ClientSecret, ProviderCa, Url, Scopes, NameClaim, GroupsClaim, LoginLifetime),
        Verb(
            "sso", "map GROUP", "Gives rights to the people in a group of the provider.", Map,
            AccessCommands.UserKind, AccessCommands.Team, AccessCommands.Roles, AccessCommands.UnixUsers),
        Verb("sso", "unmap GROUP", "Takes a group's rights away.", Unmap),
        Verb("sso", "remove", "Turns single sign-on off, and ends its logins.", session => session.Change(HttpMethod.Delete, "sso")),
    ];

    private static Flag<string?> Text(string name, string help) => Flag.Text(name, help).FromCommandLineOnly();

    private static async Task Show(ServiceSession session) => Print(session, await session.Get("sso"));

    private static async Task Set(ServiceSession session)
    {
        var values = session.Values;
        var authorities = values.Get(ProviderCa) is { Length: > 0 } path ? await ReadAuthorities(path) : values.Get(ProviderCa);
        var change = new SignOnChange(
            values.Get(Issuer), values.Get(ClientId), values.Get(ClientSecret), authorities, values.Get(Url), values.Get(Scopes),
            values.Get(NameClaim), values.Get(GroupsClaim), values.Get(LoginLifetime)?.TotalSeconds);
        Print(session, await session.Submit(HttpMethod.Patch, "sso", change));
    }

    private static async Task<string> ReadAuthorities(string path)
    {
        var text = File.Exists(path) ? await File.ReadAllTextAsync(path) : "";
        return string.IsNullOrWhiteSpace(text)
            ? throw new CliException($"--provider_ca names {path}, which is missing or empty; give a file in PEM", ExitCodes.BadUsage)
            : text;
    }

    private static async Task Map(ServiceSession session)
    {
        var answer = await session.Submit(HttpMethod.Put, "sso/groups", AccessCommands.ReadRights(session));
        session.Print(TerminalText.Escape(answer.Read<MessageAnswer>().Message) + "\n", answer.Text);
    }

    private static Task Unmap(ServiceSession session) =>
        session.Change(HttpMethod.Delete, $"sso/groups?name={Uri.EscapeDataString(session.Values.Positional[0])}");

    private static void Print(ServiceSession session, SiloAnswer answer)
    {
        var settings = answer.Read<SignOnAnswer>();
        var lines = settings.Provider is { } provider ? Describe(provider) : ["Single sign-on is off; 'mesos sso set' turns it on."];
        var text = string.Concat(lines.Select(line => TerminalText.Escape(line) + "\n"));
        var table = new TextTable("GROUP", "KIND", "ROLES", "UNIX_USERS");
        foreach (var group in settings.Groups) table.Add([group.Name, group.Kind, Cell(group.Roles), Cell(group.UnixUsers)]);

        var groups = settings.Groups is [] ? "No group has rights yet; 'mesos sso map' gives them.\n" : table.Render();
        session.Print($"{text}\n{groups}", answer.Text);
    }

    private static string Cell(string[] names) => names is [] ? "-" : string.Join(',', names);

    private static string[] Describe(ProviderAnswer provider) =>
    [
        $"Issuer:          {provider.Issuer}{(provider.HasProviderCa ? ", with its own CA" : "")}",
        $"Client:          {provider.ClientId}, {(provider.HasClientSecret ? "with" : "without")} a secret",
        $"Scopes:          {provider.Scopes ?? "openid profile email, and groups if the provider offers it"}",
        $"Name claim:      {provider.NameClaim ?? "preferred_username, and else email"}",
        $"Groups claim:    {provider.GroupsClaim}",
        $"Login lifetime:  {DurationText.Format(TimeSpan.FromSeconds(provider.LoginLifetimeSeconds))}",
        "The provider must allow the redirect URI of each address that people use:",
        .. provider.RedirectUris.Select(address => $"  {address}"),
    ];
}
