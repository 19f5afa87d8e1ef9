using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Services;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Security.SessionCalls;
using static MesosOrleans.Cli.Services.DefinitionText;

namespace MesosOrleans.Cli.Security;

internal static class SecretCommands
{
    private const int MaxValueBytes = 64 << 10;

    private static readonly Flag<string?> Role =
        Flag.Text("role", "The role whose tasks may use the secret. Defaults to your only role, or else to *.").FromCommandLineOnly();

    private static readonly Flag<string?> OnlyRole = Flag.Text("role", "Lists only this role's secrets.").FromCommandLineOnly();

    private static readonly Flag<bool> Restart =
        Flag.Bool("restart", false, "Rolls the services whose copies have an older version.").FromCommandLineOnly();

    private static readonly Flag<bool> Force =
        Flag.Bool("force", false, "Also starts a new key if the old one is lost.").FromCommandLineOnly();

    private static readonly Flag<bool> Overwrite =
        Flag.Bool("force", false, "Also replaces the password of backups, without changing their repository.").FromCommandLineOnly();

    public static readonly Command[] All =
    [
        Verb("secret", "list", "Lists secrets and their users, without values.", List, OnlyRole),
        Verb("secret", "set NAME [FILE]", "Stores a file unchanged, or standard input. A single line of input loses its newline.",
            Set, Role, Restart, Overwrite, ServiceSession.Wait, ServiceSession.Timeout),
        Verb("secret", "remove NAME", "Removes a secret that nothing uses.",
            session => session.Change(HttpMethod.Delete, $"secrets/{session.Name}{Query(session, Role)}"), Role),
        Verb("secret", "rotate-key", "Encrypts all secrets with a new key.",
            session => session.Change(HttpMethod.Post, $"secrets/rotate-key?force={session.Values.Get(Force)}"), Force),
    ];

    private static string Query(ServiceSession session, Flag<string?> flag) =>
        session.Values.Get(flag) is { } role ? $"?role={Uri.EscapeDataString(role)}" : "";

    private static async Task List(ServiceSession session)
    {
        var secrets = await session.List<SecretAnswer>($"secrets{Query(session, OnlyRole)}", ["NAME", "ROLE", "VERSION", "USED_BY"],
            one => [one.Name, one.Role, Time(one.Version), string.Join(',', UsersOf(one))]);
        foreach (var one in secrets.Where(one => one.Problem is not null))
            ServiceSession.Report($"{one.Name} of role {one.Role} is unusable: {one.Problem}");
    }

    private static IEnumerable<string> UsersOf(SecretAnswer secret) =>
        secret.Services.Concat(secret.Jobs).Concat((secret.Backups ?? []).Select(id => $"backup:{id}"));

    private static async Task Set(ServiceSession session)
    {
        var route = $"secrets/{session.Name}{Query(session, Role)}";
        if (session.Values.Get(Overwrite)) route += (route.Contains('?') ? "&" : "?") + "force=true";

        var value = session.Values.Positional is [_, not "-" and var file] ? ReadFile(file) : HiddenInput.Read("Value", MaxValueBytes);
        if (session.Values.Get(Restart)) await CheckRolls(session, route, value);

        var answer = await session.Submit(HttpMethod.Put, route, new SecretRequest(value));
        var secret = answer.Read<SecretAnswer>();
        session.Print(TerminalText.Escape($"Secret {secret.Name} of role {secret.Role} is set.") + "\n", answer.Text);
        ServiceSession.Warn(SecretWarnings.Of(value));
        if (!session.Values.IsGiven(Role)) await WarnOfNamesakes(session, secret);

        await foreach (var service in OldSecretUsers.Of(session, secret))
        {
            var id = service.Id;
            if (session.Values.Get(Restart)) await Roll(session, service);
            else ServiceSession.Report($"{id} still has an old version; repeat with --restart, or run 'mesos service restart {id}'");
        }
    }

    /// <summary>A restart that would be refused must leave the old value in place.</summary>
    private static async Task CheckRolls(ServiceSession session, string route, byte[] value)
    {
        var check = route + (route.Contains('?') ? "&" : "?") + "checkOnly=true";
        var secret = (await session.Submit(HttpMethod.Put, check, new SecretRequest(value))).Read<SecretAnswer>();
        foreach (var id in secret.Services)
        {
            var service = (await session.Find($"services/{ServiceSession.RouteOf(id)}"))?.Read<ServiceAnswer>();
            if (service is not { Tasks: [_, ..] }) continue;

            try
            {
                await session.Send(HttpMethod.Post, $"{ServiceCommands.RestartRoute(service)}?checkOnly=true");
            }
            catch (Transport.SiloException e) when (e.Code == RefusalCodes.Locked)
            {
                throw CliException.Refusal(
                    RefusalCodes.Locked, $"{id} is being deployed, so nothing was changed; repeat this later, or leave out --restart");
            }
            catch (Transport.SiloException e) when (e.Code == RefusalCodes.UnusableSecret)
            {
                // The new value may be what the service lacks.
            }
        }
    }

    private static async Task WarnOfNamesakes(ServiceSession session, SecretAnswer secret)
    {
        try
        {
            ServiceSession.Warn(SecretWarnings.OfNamesakes(secret, await session.Read<SecretAnswer[]>("secrets")));
        }
        catch (Transport.SiloException e) when (e.Status == System.Net.HttpStatusCode.Forbidden)
        {
            // The ACLs may allow a secret's own route without the list.
        }
    }

    private static async Task Roll(ServiceSession session, ServiceAnswer service)
    {
        try
        {
            var begun = await session.Send(HttpMethod.Post, ServiceCommands.RestartRoute(service));
            await DeploymentWatch.Show(session, begun.Read<ChangeAnswer>().DeploymentId!, [service.Id]);
        }
        catch (Transport.SiloException e) when (e.Code == RefusalCodes.Locked)
        {
            throw CliException.Refusal(RefusalCodes.Locked, $"{service.Id} is being deployed; repeat this command when that has ended");
        }
    }

    private static byte[] ReadFile(string path)
    {
        // The message leaves out the argument, which may be the value itself.
        using var file = File.Exists(path) ? File.OpenRead(path) : throw new CliException(
            "the second argument is not a file; give the value in a file or on standard input", ExitCodes.BadUsage);
        return HiddenInput.ReadAll(file, MaxValueBytes);
    }
}
