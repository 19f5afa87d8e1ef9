using System.Globalization;
using System.Text.Json;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>How logs rotate. The parameters of Mesos's logrotate module override the flags, and a task's variables override both.</summary>
internal sealed record LogPolicy(LogRotation Default, string VariablePrefix = "CONTAINER_LOGGER_")
{
    private const long MesosDefaultBytes = 10 << 20;

    /// <summary>Returns null if logs do not rotate.</summary>
    /// <exception cref="ContainerizerException">The flags cannot be used.</exception>
    public static LogPolicy? Of(FlagValues flags)
    {
        var size = flags.Get(ContainerLogFlags.Size);
        var limit = new LogLimit(size ?? MesosDefaultBytes, flags.Get(ContainerLogFlags.Files));
        var policy = new LogPolicy(new LogRotation(limit, limit));
        if (flags.Get(ContainerLogFlags.Modules) is { } modules) policy = policy.WithModules(modules);
        if (flags.Get(ContainerLogFlags.Rotation)) return policy;

        Flag[] settings = [ContainerLogFlags.Size, ContainerLogFlags.Files, ContainerLogFlags.Logger, ContainerLogFlags.Modules];
        return Array.Find(settings, flags.IsGiven) is { } unused
            ? throw new ContainerizerException($"--{unused.Name} has no effect with --no-container_log_rotation; remove one of them")
            : null;
    }

    /// <exception cref="FormatException">One of the task's settings is malformed.</exception>
    public LogRotation For(IReadOnlyDictionary<string, string> variables)
    {
        var rotation = Default;
        foreach (var (name, value) in variables)
        {
            if (name.StartsWith(VariablePrefix, StringComparison.Ordinal))
                rotation = Apply(rotation, name[VariablePrefix.Length..], value, name) ?? rotation;
        }

        return rotation;
    }

    private LogPolicy WithModules(string given)
    {
        try
        {
            using var document = CommentedText.ParseJson(given.AsSpan().ContainsAny('{', '"') ? given : File.ReadAllText(given));
            var policy = this;
            var libraries = document.RootElement.GetProperty("libraries").EnumerateArray();
            foreach (var module in libraries.SelectMany(library => library.GetProperty("modules").EnumerateArray()))
            {
                if (module.GetProperty("name").GetString() is var name && name != ContainerLogFlags.Logrotate)
                    throw new FormatException($"{name} is not supported: C++ modules are not loaded");
                foreach (var field in module.EnumerateObject().Where(field => field.Name != "name"))
                {
                    if (field.Name != "parameters") throw new FormatException($"expected 'parameters', got '{field.Name}'");
                    foreach (var parameter in field.Value.EnumerateArray())
                        policy = policy.WithParameter(parameter.GetProperty("key").ToString(), parameter.GetProperty("value").ToString());
                }
            }

            return policy;
        }
        catch (Exception e) when (e is KeyNotFoundException or InvalidOperationException)
        {
            throw new ContainerizerException(
                """--modules: expected {"libraries": [{"modules": [{"name": NAME, "parameters": [{"key": KEY, "value": VALUE}]}]}]}""");
        }
        catch (Exception e) when (e is FormatException or JsonException or IOException or UnauthorizedAccessException)
        {
            throw new ContainerizerException($"--modules: {e.Message}");
        }
    }

    private LogPolicy WithParameter(string key, string value) => key switch
    {
        "environment_variable_prefix" => this with { VariablePrefix = value },

        // These only locate and size Mesos's helper programs.
        "launcher_dir" or "logrotate_path" or "libprocess_num_worker_threads" => this,
        _ => this with { Default = Apply(Default, key, value, key) ?? throw new FormatException($"unknown parameter '{key}'") },
    };

    // DC/OS also puts LOGROTATE_ before the sizes.
    private static LogRotation? Apply(LogRotation to, string key, string value, string origin) => key.ToUpperInvariant() switch
    {
        "MAX_STDOUT_SIZE" or "LOGROTATE_MAX_STDOUT_SIZE" => to with { Stdout = WithSize(to.Stdout, value, origin) },
        "MAX_STDERR_SIZE" or "LOGROTATE_MAX_STDERR_SIZE" => to with { Stderr = WithSize(to.Stderr, value, origin) },
        "LOGROTATE_STDOUT_OPTIONS" => to with { Stdout = WithOptions(to.Stdout, value, origin) },
        "LOGROTATE_STDERR_OPTIONS" => to with { Stderr = WithOptions(to.Stderr, value, origin) },
        _ => null,
    };

    private static LogLimit WithSize(LogLimit limit, string text, string origin) =>
        BytesText.TryParse(text, out var bytes) && bytes >= ContainerLogFlags.BytesMin
            ? limit with { Bytes = bytes }
            : throw new FormatException($"{origin} is '{text}': expected a size of at least 4KB, for example 10MB");

    private static LogLimit WithOptions(LogLimit limit, string text, string origin)
    {
        foreach (var line in text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            limit = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) switch
            {
                ["rotate", var count] when int.TryParse(count, CultureInfo.InvariantCulture, out var files)
                    && files is >= 0 and <= ContainerLogFlags.FilesMax => limit with { Files = files },
                ["missingok" or "notifempty" or "nocompress" or "nomail"] or [['#', ..], ..] => limit,
                _ => throw new FormatException($"{origin} has '{line}': only 'rotate N' is supported, up to {ContainerLogFlags.FilesMax}"),
            };
        }

        return limit;
    }
}
