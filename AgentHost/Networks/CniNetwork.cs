using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>A network's configuration as a list of plugins, each with the list's name and version.</summary>
internal sealed record CniNetwork(string Name, IReadOnlyList<JsonObject> Plugins)
{
    public const string PortMap = "portmap", ExcludedDevices = "excludeDevices";

    private const string MesosPortMapper = "mesos-cni-port-mapper", PortMappings = "portMappings", OldestVersion = "0.1.0";
    private const string Nftables = "nftables";

    public static string TypeOf(JsonObject plugin) => (string)plugin["type"]!;

    public static bool MapsPorts(JsonObject input) => input["runtimeConfig"]?[PortMappings] is JsonArray { Count: > 0 };

    public static bool Masquerades(JsonObject plugin) => plugin["ipMasq"]?.ToString() == "true";

    /// <summary>Whether the plugin is the standard portmap, and keeps this container's mappings in iptables.</summary>
    public static bool MapsPortsInIptables(JsonObject input) =>
        TypeOf(input) == PortMap && MapsPorts(input) && $"{input["backend"]}" != Nftables;

    /// <summary>Whether the plugin is a standard one that keeps this container's masquerading in iptables.</summary>
    public static bool MasqueradesInIptables(JsonObject plugin) =>
        TypeOf(plugin) is "bridge" or "ptp" && Masquerades(plugin) && $"{plugin["ipMasqBackend"]}" != Nftables;

    /// <summary>Reads a single configuration or a list.</summary>
    /// <exception cref="FormatException">It is neither.</exception>
    public static CniNetwork Parse(JsonNode? file)
    {
        var name = Text(file, "name") ?? throw new FormatException("it has no 'name'");
        var plugins = (file!["plugins"] is JsonArray list ? list.ToArray() : [file]).SelectMany(Expand).ToList();
        if (plugins.Count == 0) throw new FormatException("its list of 'plugins' is empty");
        var version = Text(file, "cniVersion") ?? Text(plugins[0], "cniVersion") ?? OldestVersion;
        foreach (var plugin in plugins) (plugin["name"], plugin["cniVersion"]) = (name, version);
        return new(name, plugins);
    }

    /// <summary>The plugins' inputs for one container, without <c>prevResult</c>.</summary>
    /// <exception cref="ContainerizerException">No plugin would map the ports.</exception>
    public List<JsonObject> InputsFor(NetworkInfo request)
    {
        var inputs = Plugins.Select(plugin => InputOf(plugin.DeepClone().AsObject(), request)).ToList();
        return request.PortMappings.IsEmpty || inputs.Exists(MapsPorts) ? inputs : throw new ContainerizerException(
            $"the network '{Name}' cannot map ports: add the plugin portmap with the capability {PortMappings} to its configuration");
    }

    private static JsonObject InputOf(JsonObject input, NetworkInfo request)
    {
        if (input["args"] is not JsonObject) input["args"] = new JsonObject();
        input["args"]!["org.apache.mesos"] =
            new JsonObject { ["network_info"] = JsonNode.Parse(NetworkInfoCodec.Instance.ToJson(request, Dialect.V1)) };
        input.Remove("capabilities", out var capabilities);
        if ((capabilities as JsonObject)?[PortMappings]?.ToString() != "true" || request.PortMappings.IsEmpty) return input;
        var mappings = request.PortMappings.Select(mapping => new JsonObject
        {
            ["hostPort"] = mapping.HostPort,
            ["containerPort"] = mapping.ContainerPort,
            ["protocol"] = ContainerNetworks.ProtocolOf(mapping),
        });
        input["runtimeConfig"] = new JsonObject { [PortMappings] = new JsonArray([.. mappings]) };
        return input;
    }

    /// <summary>Mesos's port mapper becomes its delegate, followed by the standard plugin.</summary>
    private static IEnumerable<JsonObject> Expand(JsonNode? plugin) => Text(plugin, "type") switch
    {
        null => throw new FormatException("a plugin has no 'type'"),
        MesosPortMapper =>
        [
            .. Expand(plugin!["delegate"] ?? throw new FormatException($"{MesosPortMapper} has no 'delegate'")),
            new JsonObject
            {
                ["type"] = PortMap,
                ["capabilities"] = new JsonObject { [PortMappings] = true },
                [ExcludedDevices] = plugin[ExcludedDevices]?.AsArray().DeepClone(),
            },
        ],
        var type when type.Contains('/', StringComparison.Ordinal) => throw new FormatException($"the type '{type}' is not a file name"),
        _ => [plugin!.DeepClone().AsObject()],
    };

    private static string? Text(JsonNode? node, string name) =>
        (node as JsonObject)?[name] is JsonValue value && value.TryGetValue<string>(out var text) && text.Length > 0 ? text : null;
}
