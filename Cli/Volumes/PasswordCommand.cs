using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Security;
using MesosOrleans.Cli.Services;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Volumes;

/// <summary>
/// <c>mesos volumes password</c>. It adds the new key to every repository that the secret opens, changes the secret, and only then removes
/// the former key. The secret therefore opens them at every moment, and an interrupted change can be repeated.
/// </summary>
internal sealed class PasswordCommand(ServiceSession session, SecretAnswer secret)
{
    private const int MaxPasswordBytes = 1024;

    public static readonly Flag<bool> Abandon =
        Flag.Bool("abandon", false, "Takes back the keys of a change that was interrupted.").FromCommandLineOnly();

    /// <summary>The new value waits here, where a helper can get it. While this secret exists, no other change begins.</summary>
    private string Next => $"{secret.Name}.pending-password";

    /// <summary>The former values stay, because the repository of a removed service opens with no other.</summary>
    private string FormerPrefix => $"{secret.Name}.until-";

    public static async Task Run(ServiceSession session)
    {
        var secret = await FindSecret(session, CopyName.Parse(session.Work).Service);
        var command = new PasswordCommand(session, secret);
        if (session.Values.Get(Abandon)) await command.GiveUp();
        else await command.Change(new(HiddenInput.Read("New password", MaxPasswordBytes)));
    }

    private static async Task<SecretAnswer> FindSecret(ServiceSession session, string service)
    {
        // This names a service that is unknown, or has no backups.
        await session.Get($"volume-backups/{ServiceSession.RouteOf(service)}");
        var secrets = await session.Read<SecretAnswer[]>("secrets");
        return secrets.FirstOrDefault(one => one.Unlocks?.Contains($"/{service}") == true)
            ?? throw new CliException($"you cannot see the secret with the password of {service}");
    }

    private async Task GiveUp()
    {
        var failures = await RemoveKeys(secret.Unlocks!, Next);

        // The change may have been interrupted after the secret had got its new value.
        if (await FindFormer() is { } former) failures.AddRange(await RemoveKeys(secret.Unlocks!, former.Name));
        if (failures is [_, ..]) throw new CliException(string.Join('\n', failures));

        await session.Change(HttpMethod.Delete, RouteOf(Next));
    }

    private async Task Begin(SecretRequest password)
    {
        var isPending = (await session.Read<SecretAnswer[]>("secrets")).Any(one => (one.Role, one.Name) == (secret.Role, Next));
        try
        {
            await session.Submit(HttpMethod.Put, $"{RouteOf(Next)}&onlyNew=true", password);
        }
        catch (SiloException e) when (isPending && e.Status == HttpStatusCode.Conflict)
        {
            throw new CliException("a change to another password is under way, or was interrupted: repeat that one, or give --abandon");
        }
    }

    private async Task Change(SecretRequest password)
    {
        await Begin(password);
        var answer = await AddAndSwitch(password);
        var former = await FindFormer();
        var failures = former is null ? [] : await RemoveKeys(secret.Unlocks!, former.Name);
        await session.Send(HttpMethod.Delete, RouteOf(Next));

        var users = string.Join(", ", secret.Unlocks!.Select(id => id.TrimStart('/')));
        var text = $"The backups of {users} have the new password, and so has the secret {secret.Name}. Keep a copy outside the cluster.";
        if (former is not null) text += $" The secret {former.Name} has the former one, for the backups of removed services.";

        session.Print(TerminalText.Escape(text) + "\n", answer.Text);
        if (failures is [_, ..]) throw new CliException(string.Join('\n', failures));
    }

    private async Task<SecretAnswer?> FindFormer() => (await session.Read<SecretAnswer[]>("secrets"))
        .Where(one => one.Role == secret.Role && one.Name.StartsWith(FormerPrefix, StringComparison.Ordinal)).MaxBy(one => one.Version);

    /// <summary>If this fails, it takes back the keys that it has added.</summary>
    private async Task<SiloAnswer> AddAndSwitch(SecretRequest password)
    {
        List<string> changed = [];
        try
        {
            foreach (var service in secret.Unlocks!)
            {
                changed.Add(service);
                await ChangeKey(service, Next, removes: false);
            }

            var former = $"{FormerPrefix}{TimeProvider.System.GetUtcNow():yyyyMMdd-HHmmss}";
            return await session.Submit(HttpMethod.Put, $"{RouteOf(secret.Name)}&keepAs={Uri.EscapeDataString(former)}", password);
        }
        catch (CliException e)
        {
            var failures = await RemoveKeys(changed, Next);
            if (failures is []) await session.Send(HttpMethod.Delete, RouteOf(Next));

            throw new CliException(string.Join('\n', failures.Prepend(e.Message)));
        }
    }

    /// <summary>Returns a line for each repository that keeps the key.</summary>
    private async Task<List<string>> RemoveKeys(IEnumerable<string> services, string password)
    {
        List<string> failures = [];
        foreach (var service in services)
        {
            try
            {
                await ChangeKey(service, password, removes: true);
            }
            catch (CliException e)
            {
                failures.Add($"the secret {password} may still open the repository of {service.TrimStart('/')}: {e.Message}");
            }
        }

        return failures;
    }

    private async Task ChangeKey(string service, string password, bool removes)
    {
        var body = new JsonObject { ["secret"] = password, ["remove"] = removes };
        var answer = await session.Send(HttpMethod.Post, new CopyName(service.TrimStart('/'), 0).RouteOf("password"), body);
        await new OperationWatch(session, answer.Read<VolumeOperationAnswer>()).Success();
    }

    private string RouteOf(string name) => $"secrets/{ServiceSession.RouteOf(name)}?role={Uri.EscapeDataString(secret.Role)}";
}
