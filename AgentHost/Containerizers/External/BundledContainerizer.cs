using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>Finds and configures our own containerizer program, which <c>--containerizers=docker</c> selects.</summary>
internal static class BundledContainerizer
{
    public const string BackendVariable = "CONTAINERIZER_BACKEND";

    private const string Name = "mesos-external-containerizer";

    // Relative to the agent: in a release, in a checkout, and in a checkout without a C linker.
    private static readonly string[] Directories =
        ["../libexec", "../../ExternalContainerizer/release/native", "../../ExternalContainerizer/release"];

    /// <summary>Whether an agent with this <c>--containerizer_path</c> calls the bundled program.</summary>
    public static bool IsNamedBy(string? command) => string.IsNullOrWhiteSpace(command) || command.Contains(Name, StringComparison.Ordinal);

    /// <summary>The program's path, or null if it is not installed.</summary>
    public static string? Find(string agentDirectory) =>
        Directories.Select(directory => Path.GetFullPath(Path.Combine(agentDirectory, directory, Name))).FirstOrDefault(File.Exists);

    /// <summary>The program as a shell command.</summary>
    /// <exception cref="ContainerizerException">The program is not installed.</exception>
    public static string FindCommand(string agentDirectory)
    {
        var expected = Path.GetFullPath(Path.Combine(agentDirectory, Directories[0], Name));
        var path = Find(agentDirectory)
            ?? throw new ContainerizerException($"--containerizers=docker needs {expected}; install it, or give --containerizer_path");

        // The agent starts a command that has no quotes without a shell.
        return path.All(c => char.IsAsciiLetterOrDigit(c) || c is '/' or '-' or '_' or '.')
            ? path
            : $"'{path.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }

    /// <summary>The variables that pass the agent's Docker flags to the program.</summary>
    /// <exception cref="ContainerizerException"><c>--docker_config</c> cannot be used.</exception>
    public static ImmutableDictionary<string, string> Configure(FlagValues flags, string workDirectory)
    {
        var variables = ImmutableDictionary.CreateBuilder<string, string>();
        var hasEngine = flags.Get(ContainerizerFlags.Containerizers)?.Contains(ContainerizerPlan.Docker) == true;
        if (hasEngine || flags.Get(ImageFlags.Providers) is not null)
        {
            variables[BackendVariable] = hasEngine ? "docker" : "oci";
            if (flags.Get(IsolationFlags.CgroupsEnableCfs)) variables["CONTAINERIZER_CPU_QUOTA"] = "true";
        }

        if (flags.Get(DockerFlags.Socket) is { } socket)
            variables["CONTAINERIZER_DOCKER_SOCKET"] = Path.GetFullPath(socket.Replace("unix://", "", StringComparison.Ordinal));
        if (flags.Get(DockerFlags.RemoveDelay) is { Ticks: > 0 } delay)
            variables["CONTAINERIZER_DOCKER_REMOVE_DELAY"] = Math.Ceiling(delay.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        if (flags.Get(DockerFlags.Config) is { } config) variables["CONTAINERIZER_DOCKER_CONFIG"] = SaveLogins(config, workDirectory);
        if (flags.Get(DockerFlags.AllowedParameters) is { } allowed) variables["CONTAINERIZER_DOCKER_ALLOWED_PARAMETERS"] = allowed;
        if (flags.Get(ImageFlags.StoreDirectory) is { } store) variables["CONTAINERIZER_DOCKER_STORE_DIR"] = Path.GetFullPath(store);
        if (flags.Get(ImageFlags.Registry) is { } registry) variables["CONTAINERIZER_DOCKER_REGISTRY"] = registry;
        if (flags.IsGiven(ImageFlags.DiskHeadroom))
            variables["CONTAINERIZER_IMAGE_DISK_HEADROOM"] = flags.Get(ImageFlags.DiskHeadroom).ToString(CultureInfo.InvariantCulture);
        if (flags.Get(TaskLimitFlags.MaxRlimits) is { IsEmpty: false } ceilings)
            variables["CONTAINERIZER_MAX_TASK_RLIMITS"] = string.Join(',', ceilings.Select(one => $"{one.Key}:{one.Value}"));
        return variables.ToImmutable();
    }

    // The logins go into a private file, because the fetcher inherits the program's variables and runs tools as the task's user.
    private static string SaveLogins(string config, string workDirectory)
    {
        const string Malformed = "--docker_config must be a JSON object as 'docker login' writes it, or the path of a file with one";
        var path = Path.Combine(workDirectory, "docker_config.json");
        try
        {
            using var document = CommentedText.ParseJson(config.AsSpan().ContainsAny('{', '"') ? config : File.ReadAllText(config));
            if (document.RootElement.ValueKind != JsonValueKind.Object) throw new ContainerizerException(Malformed);
            var text = JsonSerializer.SerializeToUtf8Bytes(document.RootElement, AgentFilesJson.Default.JsonElement);

            // An agent must be able to restart on a full disk.
            if (File.Exists(path) && File.ReadAllBytes(path).AsSpan().SequenceEqual(text)) return path;
            File.Delete(path);
            using var file = new FileStream(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.Write,
                UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
            });
            file.Write(text);
            return path;
        }
        catch (JsonException)
        {
            throw new ContainerizerException(Malformed);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ContainerizerException($"--docker_config: {e.Message}");
        }
    }
}
