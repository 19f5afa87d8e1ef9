using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>One file of <c>--csi_plugin_config_dir</c>, which is Mesos's <c>CSIPluginInfo</c>.</summary>
/// <param name="Name">The <c>type</c>, by which volumes name the plugin.</param>
/// <param name="NodeSocket">The path of the plugin's socket.</param>
internal sealed record CsiPluginConfig(string Name, string NodeSocket)
{
    private const string Scheme = "unix://";

    private static readonly string[] Fields = ["type", "name", "endpoints", "target_path_root", "target_path_exists"];

    /// <summary>The agent only asks there whether volumes must be attached.</summary>
    public string? ControllerSocket { get; init; }

    /// <summary>Where the plugin mounts volumes. Null means in the work directory.</summary>
    public string? TargetRoot { get; init; }

    /// <summary>Whether the plugin, against the specification, expects the agent to create the target.</summary>
    public bool NeedsTarget { get; init; }

    /// <exception cref="VolumeException">The directory or one of its files is wrong.</exception>
    public static List<CsiPluginConfig> ReadAll(string directory)
    {
        List<CsiPluginConfig> plugins = [];
        var place = directory;
        try
        {
            foreach (var file in Directory.GetFiles(directory).Order(StringComparer.Ordinal))
            {
                place = file;
                var plugin = Parse(File.ReadAllText(file));
                if (plugins.Exists(other => other.Name == plugin.Name))
                    throw new FormatException($"another file has the type '{plugin.Name}' too; remove one");

                plugins.Add(plugin);
            }
        }
        catch (Exception e) when (e is FormatException or IOException or UnauthorizedAccessException)
        {
            throw new VolumeException($"--{CsiFlags.ConfigDir.Name}: {place}: {e.Message}", e);
        }

        return plugins;
    }

    /// <exception cref="FormatException">The message names the field.</exception>
    public static CsiPluginConfig Parse(string text)
    {
        var json = ParseObject(text);
        if (json.ContainsKey("containers"))
            throw new FormatException("'containers' is not supported: run the plugin with systemd, and give its socket in 'endpoints'");

        if (json.Select(field => field.Key).Except(Fields).FirstOrDefault() is { } unknown)
            throw new FormatException($"'{unknown}' is not a known field: expected some of {string.Join(", ", Fields)}");

        var name = TextOf(json, "type") ?? "";
        if (!CsiVolumes.IsPluginName(name)) throw new FormatException($"'type' {CsiVolumes.PluginNameRule}");

        var root = TextOf(json, "target_path_root");
        if (root is not (null or ['/', ..])) throw new FormatException("'target_path_root' must be a full path");

        var needsTarget = json["target_path_exists"]?.GetValueKind() ?? JsonValueKind.False;
        if (needsTarget is not (JsonValueKind.True or JsonValueKind.False))
            throw new FormatException("'target_path_exists' must be true or false");

        var sockets = SocketsOf(json);
        var node = sockets.GetValueOrDefault("NODE_SERVICE") ?? throw new FormatException("'endpoints' needs an entry for NODE_SERVICE");
        return new(name, node)
        {
            ControllerSocket = sockets.GetValueOrDefault("CONTROLLER_SERVICE"),
            TargetRoot = root,
            NeedsTarget = needsTarget == JsonValueKind.True,
        };
    }

    private static JsonObject ParseObject(string text)
    {
        try
        {
            var json = JsonNode.Parse(text, documentOptions: new() { AllowDuplicateProperties = false });
            return json as JsonObject ?? throw new FormatException("expected a JSON object with 'type' and 'endpoints'");
        }
        catch (JsonException e)
        {
            throw new FormatException($"it is not JSON: {e.Message}", e);
        }
    }

    private static Dictionary<string, string> SocketsOf(JsonObject json)
    {
        Dictionary<string, string> sockets = [];
        foreach (var item in json["endpoints"] as JsonArray ?? [])
        {
            if (item is not JsonObject { Count: 2 } entry || TextOf(entry, "endpoint") is not { } endpoint)
                throw new FormatException("each entry of 'endpoints' must have only 'csi_service' and 'endpoint'");

            var service = TextOf(entry, "csi_service");
            if (service is not ("NODE_SERVICE" or "CONTROLLER_SERVICE"))
                throw new FormatException($"'csi_service' is '{service}', but must be NODE_SERVICE or CONTROLLER_SERVICE");

            var path = endpoint.StartsWith(Scheme, StringComparison.Ordinal) ? endpoint[Scheme.Length..] : endpoint;
            if (!path.StartsWith('/')) throw new FormatException($"'endpoint' is '{endpoint}', but must be like unix:///run/csi.sock");
            if (!sockets.TryAdd(service, path)) throw new FormatException($"'endpoints' has {service} twice; remove one");
        }

        return sockets;
    }

    private static string? TextOf(JsonObject json, string name) => json[name]?.GetValueKind() switch
    {
        null => null,
        JsonValueKind.String => (string?)json[name],
        _ => throw new FormatException($"'{name}' must be a string"),
    };
}
