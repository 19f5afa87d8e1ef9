using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Services;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using static MesosOrleans.Cli.Security.SessionCalls;
using static MesosOrleans.Cli.Services.DefinitionText;

namespace MesosOrleans.Cli.Security;

/// <summary><c>mesos token</c>, <c>user</c> and <c>ca</c>.</summary>
internal static class AccessCommands
{
    private static readonly Flag<string> TokenKind =
        Flag.Choice("kind", JoinToken.Agent, "What may join with the token.", JoinToken.Agent, JoinToken.Silo).FromCommandLineOnly();

    private static readonly Flag<TimeSpan?> Ttl = Flag.OptionalValue(
        "ttl", FlagKinds.Duration(TimeSpan.FromMilliseconds(1), TimeSpan.FromDays(3650), TimeSpan.FromDays(1)),
        "Time until the token expires. Defaults to a day for agents, and an hour for silos.").FromCommandLineOnly();

    private static readonly Flag<int?> Uses = Flag.OptionalValue("uses", FlagKinds.Integer(1, 1000, 1),
        "Number of machines that may join. Defaults to any number of agents, or one silo.").FromCommandLineOnly();

    private static readonly Flag<TimeSpan?> Ephemeral = Flag.OptionalValue(
        "ephemeral", FlagKinds.Duration(TimeSpan.FromSeconds(10), TimeSpan.FromDays(365), TimeSpan.FromMinutes(30)),
        "Absence after which a machine of this token retires by itself, unless it has volumes.").FromCommandLineOnly();

    private static readonly Flag<string?> NewKind =
        Flag.Text("kind", "The user's new kind: operator, member or reader.").FromCommandLineOnly();

    private static readonly Flag<bool> NewSecret =
        Flag.Bool("new_secret", false, "Ends the user's logins, and prints a new code for 'mesos login'.").FromCommandLineOnly();

    public static readonly Flag<string> UserKind = Flag.Choice("kind", "member",
        "An operator may do everything, a member its team's work, and a reader may only look.", "operator", "member", "reader")
        .FromCommandLineOnly();

    public static readonly Flag<string?> Team =
        Flag.Text("team", "The team of a member. It stands for the team's role and Unix user.").FromCommandLineOnly();

    public static readonly Flag<string?> Roles =
        Flag.Text("roles", "Comma-separated roles of a member. It also gets the roles below them.").FromCommandLineOnly();

    public static readonly Flag<string?> UnixUsers =
        Flag.Text("unix_users", "Comma-separated Unix users that a member's tasks may run as.").FromCommandLineOnly();

    private static readonly Flag<bool> ForceStep =
        Flag.Bool("force", false, "Goes on without the machines that have not finished the last step.").FromCommandLineOnly();

    public static readonly Command[] Token =
    [
        Verb("token", "list", "Lists the tokens, without their secrets.", session => session.List<TokenAnswer>(
            "tokens", ["ID", "KIND", "STATE", "EXPIRES", "USES_LEFT", "EPHEMERAL"],
            t => [t.Id, t.Kind, t.State, Time(t.Expires), $"{t.UsesLeft}", Duration(t.RetireAfterSeconds)])),
        Verb("token", "create", "Prints a new token for --join.", CreateToken, TokenKind, Ttl, Uses, Ephemeral),
        Verb("token", "revoke ID", "Lets no more machines join with a token. Takes its ID or the token itself.", RevokeToken),
    ];

    public static readonly Command[] User =
    [
        Verb("user", "list", "Lists the users.", session => session.List<UserAnswer>(
            "users", ["NAME", "KIND", "ROLES", "UNIX_USERS"], one => [one.Name, one.Kind, Join(",", one.Roles), Join(",", one.UnixUsers)])),
        Verb("user", "add NAME", "Adds a user, and prints its code for 'mesos login'.", AddUser, UserKind, Team, Roles, UnixUsers),
        Verb("user", "update NAME", "Changes a user's rights or secret.", UpdateUser, NewKind, Team, Roles, UnixUsers, NewSecret),
        Verb("user", "remove NAME", "Ends a user's access.", session => session.Change(HttpMethod.Delete, $"users/{session.Name}")),
    ];

    public static readonly Command[] Authority =
    [
        Verb("ca", "list", "Lists the trusted CAs.", session => session.List<AuthorityAnswer>(
            "ca", ["FINGERPRINT", "STATE", "EXPIRES"], one => [one.Fingerprint, one.State, Time(one.Expires)])),
        Verb("ca", "rotate", "Takes the next of the three steps that replace the CA.", Rotate, ForceStep),
        Verb("ca", "issue DIR", "Writes or renews a client certificate for a C# scheduler.", Issue),
    ];

    /// <summary>The name and the rights of a new user or a group.</summary>
    public static UserRequest ReadRights(ServiceSession session) => new(
        session.Values.Positional[0], session.Values.Get(UserKind), Split(session, Roles), Split(session, UnixUsers),
        session.Values.Get(Team));

    private static string? Duration(double? seconds) => seconds is null ? null : DurationText.Format(TimeSpan.FromSeconds(seconds.Value));

    private static string[]? Split(ServiceSession session, Flag<string?> flag) =>
        session.Values.Get(flag)?.Split(',', StringSplitOptions.TrimEntries);

    private static async Task CreateToken(ServiceSession session)
    {
        var values = session.Values;
        var wanted =
            new TokenRequest(values.Get(TokenKind), values.Get(Ttl)?.TotalSeconds, values.Get(Uses), values.Get(Ephemeral)?.TotalSeconds);
        var answer = await session.Submit(HttpMethod.Post, "tokens", wanted);
        var token = answer.Read<TokenAnswer>();
        ServiceSession.Report($"Token {token.Id} expires at {Time(token.Expires)}. Give it to 'mesos {token.Kind} --join':");
        session.Print($"{token.Token}\n", answer.Text);
    }

    private static Task RevokeToken(ServiceSession session) => session.Change(HttpMethod.Delete, "tokens/"
        + (session.Name.Contains('-', StringComparison.Ordinal) ? LoginCommand.Parse(session.Name).Credential.Principal : session.Name));

    private static async Task AddUser(ServiceSession session)
    {
        var wanted = ReadRights(session);
        var answer = await session.Submit(HttpMethod.Post, "users", wanted);
        ServiceSession.Report($"Added the {wanted.Kind} {wanted.Name}. Its code for 'mesos login' is secret, and is shown only now:");
        session.Print($"{answer.Read<UserAnswer>().Code}\n", answer.Text);
    }

    private static async Task UpdateUser(ServiceSession session)
    {
        var values = session.Values;
        var change =
            new UserChange(values.Get(NewKind), Split(session, Roles), Split(session, UnixUsers), values.Get(NewSecret), values.Get(Team));
        var answer = await session.Submit(HttpMethod.Patch, $"users/{session.Name}", change);
        var user = answer.Read<UserAnswer>();
        var next = user.Code is null ? "Its services and jobs go on." : "Its new code for 'mesos login' is secret, and is shown only now:";
        ServiceSession.Report($"Updated the {user.Kind} {user.Name}. {next}");
        session.Print(user.Code is null ? "" : $"{user.Code}\n", answer.Text);
    }

    private static async Task Rotate(ServiceSession session)
    {
        await session.Change(HttpMethod.Post, $"ca/rotate?force={session.Values.Get(ForceStep)}");
        // This answer brings the saved login up to date.
        await session.Send(HttpMethod.Get, "ca");
    }

    /// <summary>The request needs a key, which must not stay behind if the request fails.</summary>
    private static async Task<Transport.SiloAnswer> RequestCertificate(ServiceSession session, SecurityFolder folder)
    {
        var hadFolder = Directory.Exists(folder.Root);
        var hadKey = File.Exists(folder.Key);
        var request = new ClientCertificate(JoinClient.SigningRequest(folder));
        try
        {
            return await session.Submit(HttpMethod.Post, "certificates", request);
        }
        catch when (!hadKey)
        {
            File.Delete(folder.Key);
            if (!hadFolder) Directory.Delete(folder.Root);

            throw;
        }
    }

    private static async Task Issue(ServiceSession session)
    {
        var folder = new SecurityFolder(Path.GetFullPath(session.Values.Positional[0]));
        if (folder.IsComplete) throw new CliException($"{folder.Root} holds the identity of a machine or a login; name another directory");
        var answer = await RequestCertificate(session, folder);
        PrivateFile.Write(folder.Authority, await File.ReadAllTextAsync(session.Values.Get(TlsFlags.Authority)!));
        PrivateFile.Write(folder.Certificate, answer.Read<ClientCertificate>().Pem);
        session.Print($"Wrote node.crt, node.key and ca.crt to {folder.Root}.\n", answer.Text);
    }
}
