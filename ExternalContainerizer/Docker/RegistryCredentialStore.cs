using System.Text;
using System.Text.Json;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.ExternalContainerizer.Plans;
using MesosOrleans.FileTrees;
using MesosOrleans.Hosting;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>
/// Credentials of a registry, for a pull: from <c>.docker/config.json</c> or <c>.dockercfg</c> in the sandbox, else
/// from <c>--docker_config</c>, DOCKER_CONFIG or the home directory. They are shown nowhere.
/// </summary>
internal static class RegistryCredentialStore
{
    private const string DefaultRegistry = "https://index.docker.io/v1/";

    /// <summary>The login with which a task may pull its image, or null.</summary>
    public static RegistryLogin? Find(string registry, ContainerPlan plan, Settings settings, TextWriter log) =>
        Find(registry, plan.Directory, settings.DockerConfig, log, plan.MayUseAgentLogins);

    /// <summary>What to add to the failure of a pull for which the task has had no login.</summary>
    public static string AdviceFor(ContainerPlan plan) => plan.MayUseAgentLogins
        ? ""
        : $". A private image needs the team's own login in 'pullConfig', or the privilege {Protocol.Privileges.AgentLogins}";

    /// <summary>Null if no file knows the registry.</summary>
    /// <exception cref="ContainerizerException">A file is there and cannot be understood.</exception>
    public static RegistryLogin? Find(string registry, string sandbox, string? configured, TextWriter log, bool usesAgentLogins = true)
    {
        // systemd sets no HOME for a service without User=. Credential helpers need the variable too.
        if (string.IsNullOrEmpty(Environment.GetEnvironmentVariable("HOME")) && File.Exists("/etc/passwd"))
        {
            var account = AccountText.Find($"{Launcher.Native.geteuid()}", File.ReadAllText("/etc/passwd"), "");
            Environment.SetEnvironmentVariable("HOME", account.Home);
        }

        var own = Environment.GetEnvironmentVariable("DOCKER_CONFIG") is { Length: > 0 } folder
            ? [Path.GetFullPath(Path.Combine(folder, "config.json"))]
            : FilesIn(Environment.GetEnvironmentVariable("HOME"));
        var secret = SecretsDirectory.PathOf(Protocol.TaskSecrets.RegistryLoginFile);
        string?[] ofAgent = usesAgentLogins ? [configured, .. own] : [];
        string?[] files = [secret, .. FilesIn(sandbox), .. ofAgent];
        foreach (var file in files)
        {
            if (!File.Exists(file)) continue;

            // A fetched link must not make this program, which may be root, read another user's credentials.
            var isFetched = file.StartsWith(sandbox + "/", StringComparison.Ordinal);
            using var fetched = isFetched ? OpenFetched(sandbox, file) : null;
            var path = fetched?.ProcPath ?? file;

            // An archive may hold a pipe, which has no length and would block the read.
            if ((File.ResolveLinkTarget(path, returnFinalTarget: true) ?? new FileInfo(path)) is FileInfo { Exists: true, Length: 0 })
                throw new ContainerizerException($"{file}: expected credentials as docker login writes them, but it is empty or a pipe");
            try
            {
                if (Read(registry, File.ReadAllText(path), mayRunHelpers: !isFetched && file != secret, log) is { } login) return login;
                if (file == secret) log.WriteLine($"the task's secret has no login for the registry {registry}");
            }
            catch (Exception e) when (e is JsonException or FormatException or IOException or UnauthorizedAccessException or InvalidOperationException)
            {
                // Not its words: they hold what they must not show.
                throw new ContainerizerException($"{file}: expected credentials as docker login writes them ({e.GetType().Name})");
            }
        }

        return null;
    }

    /// <summary>Reads the text of <c>config.json</c>, or of <c>.dockercfg</c>, which is its <c>auths</c> alone.</summary>
    public static RegistryLogin? Read(string registry, string text, bool mayRunHelpers, TextWriter log)
    {
        using var document = JsonDocument.Parse(text);
        var root = document.RootElement;
        var helper = (root.TryGetProperty("credHelpers", out var helpers)
            ? EntriesFor(registry, helpers).Select(entry => entry.Value.GetString()).FirstOrDefault()
            : null) ?? Text(root, "credsStore");
        if (helper is { Length: > 0 })
        {
            // A helper runs as the agent's user, so a task must not choose one.
            if (!mayRunHelpers) log.WriteLine("credential helpers that are named in the sandbox are not run");
            else if (AskHelper("docker-credential-" + helper, registry, log) is { } login) return login;
        }

        foreach (var entry in EntriesFor(registry, root.TryGetProperty("auths", out var auths) ? auths : root))
        {
            if (entry.Value.ValueKind != JsonValueKind.Object) continue;
            var parts = Text(entry.Value, "auth") is { } encoded
                ? Encoding.UTF8.GetString(Convert.FromBase64String(encoded)).Split(':', 2)
                : [Text(entry.Value, "username") ?? "", Text(entry.Value, "password") ?? ""];
            var (identity, bearer) = (Text(entry.Value, "identitytoken"), Text(entry.Value, "registrytoken"));
            if (parts is not ["", ""] || (identity ?? bearer) is not null)
                return new RegistryLogin(entry.Name, parts[0], parts.Length > 1 ? parts[1] : "", identity, bearer);
        }

        return null;
    }

    private static PathHandle OpenFetched(string sandbox, string file)
    {
        try
        {
            using var home = PathHandle.OpenDirectory(sandbox);
            var opened = home.Resolve(Path.GetRelativePath(sandbox, file));
            if (Protocol.MountPaths.IsBelow(opened.RealPath, home.RealPath)) return opened;

            opened.Dispose();
        }
        catch (IOException)
        {
            // Root has followed the link, so the reason would tell which names exist in closed directories.
        }

        throw new ContainerizerException($"{file} leads out of the sandbox: fetch the credentials as a file, and not as a link");
    }

    // A failed helper does not fail the pull, because the image may be public.
    private static RegistryLogin? AskHelper(string name, string registry, TextWriter log)
    {
        var server = registry == RemoteImage.DockerHub ? DefaultRegistry : registry;
        var result = RuntimeClient.Find(name) is { } program
            ? ToolClient.Run([program, "get"], server, CancellationToken.None, ChildEnvironment.Downloader)
            : null;
        if (result is not { ExitCode: 0 })
        {
            log.WriteLine(result is null ? $"{name} is not in PATH" : $"{name} gave no login for {server} (exit code {result.ExitCode})");
            return null;
        }

        using var answer = JsonDocument.Parse(result.Output);
        var user = Text(answer.RootElement, "Username") ?? "";
        return Text(answer.RootElement, "Secret") is not { } secret ? null
            : user == "<token>" ? new RegistryLogin(server, "", "", secret)
            : new RegistryLogin(server, user, secret, null);
    }

    private static IEnumerable<JsonProperty> EntriesFor(string registry, JsonElement entries) => entries.ValueKind == JsonValueKind.Null
        ? []
        : entries.EnumerateObject().Where(entry => RemoteImage.HostOf(entry.Name) == registry).OrderBy(entry => entry.Name != registry);

    private static string? Text(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out var value) && value.GetString() is { Length: > 0 } text ? text : null;

    private static string[] FilesIn(string? folder) =>
        string.IsNullOrEmpty(folder) ? [] : [Path.Combine(folder, ".docker/config.json"), Path.Combine(folder, ".dockercfg")];
}
