using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Security;
using MesosOrleans.Cli.Services;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Volumes;

/// <summary>
/// <c>mesos volumes password</c>. It changes the password in every repository that the secret opens, and only then the secret. The new
/// value waits in a secret of its own meanwhile, so an interrupted change loses nothing, and can be repeated.
/// </summary>
internal static class PasswordCommand
{
    private const int MaxPasswordBytes = 1024;
    private const string Suffix = ".next";

    public static async Task Run(ServiceSession session)
    {
        var secret = await FindSecret(session, CopyName.Parse(session.Values.Positional[0]).Service);
        var password = new SecretRequest(HiddenInput.Read("New password", MaxPasswordBytes));
        var next = secret.Name + Suffix;
        await session.Submit(HttpMethod.Put, RouteOf(next, secret.Role), password);
        foreach (var service in secret.Unlocks!)
        {
            await Change(session, service, next, removesFormer: false);
        }

        List<string> warnings = [];
        foreach (var service in secret.Unlocks!)
        {
            try
            {
                await Change(session, service, next, removesFormer: true);
            }
            catch (CliException e)
            {
                warnings.Add($"the former password still opens the repository of {service}: {e.Message}");
            }
        }

        var answer = await session.Submit(HttpMethod.Put, RouteOf(secret.Name, secret.Role) + "&force=true", password);
        await session.Send(HttpMethod.Delete, RouteOf(next, secret.Role));
        var users = string.Join(", ", secret.Unlocks!.Select(id => id.TrimStart('/')));
        var text = $"The backups of {users} have the new password, and so has the secret {secret.Name}. Keep a copy outside the cluster.";
        text += " Keep the former one too if a removed service's backups have it.";
        session.Print(TerminalText.Escape(text) + "\n", answer.Text);
        if (warnings is [_, ..]) throw new CliException(string.Join('\n', warnings));
    }

    private static string RouteOf(string name, string role) => $"secrets/{ServiceSession.RouteOf(name)}?role={Uri.EscapeDataString(role)}";

    private static async Task<SecretAnswer> FindSecret(ServiceSession session, string service)
    {
        // This names a service that is unknown, or has no backups.
        await session.Get($"volume-backups/{ServiceSession.RouteOf(service)}");
        var secrets = await session.Read<SecretAnswer[]>("secrets");
        return secrets.FirstOrDefault(one => one.Unlocks?.Contains($"/{service}") == true)
            ?? throw new CliException($"you cannot see the secret with the password of {service}");
    }

    private static async Task Change(ServiceSession session, string service, string next, bool removesFormer)
    {
        var body = new JsonObject { ["secret"] = next, ["removeFormer"] = removesFormer };
        var answer = await session.Send(HttpMethod.Post, new CopyName(service.TrimStart('/'), 0).RouteOf("password"), body);
        await new OperationWatch(session, answer.Read<VolumeOperationAnswer>()).Success();
    }
}
