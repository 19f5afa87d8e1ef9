using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Finds networks in <c>--network_cni_config_dir</c>. It reads the files each time, so a change needs no restart.</summary>
internal sealed class CniConfigStore(FlagValues flags)
{
    private const int FileBytesMax = 1 << 20;

    /// <summary>The first usable file counts, in the order of the files' names. Returns null for the built-in bridge.</summary>
    /// <exception cref="ContainerizerException">There is no such network.</exception>
    public CniNetwork? Find(string name)
    {
        var (directory, names, skipped) = (flags.Get(NetworkFlags.ConfigDir), new SortedSet<string>(), new List<string>());
        foreach (var path in (Directory.Exists(directory) ? Directory.GetFiles(directory) : []).Order(StringComparer.Ordinal))
        {
            try
            {
                if (new FileInfo(path).Length > FileBytesMax) throw new FormatException("it is too large");
                var network = CniNetwork.Parse(JsonNode.Parse(File.ReadAllText(path)));
                foreach (var plugin in network.Plugins)
                    CniPluginClient.Locate(CniNetwork.TypeOf(plugin), flags.Get(NetworkFlags.PluginsDir));
                if (network.Name == name) return network;
                names.Add(network.Name);
            }
            catch (Exception e) when (e is JsonException or FormatException or InvalidOperationException or ArgumentException
                or IOException or UnauthorizedAccessException or ContainerizerException)
            {
                skipped.Add($"; {Path.GetFileName(path)} was skipped: {e.Message}");
            }
        }

        if (name == ContainerNetworks.Bridge) return null;
        names.Add(ContainerNetworks.Bridge);
        throw new ContainerizerException($"this agent has no network '{name}', only {string.Join(", ", names)}; "
            + $"put its CNI configuration into --network_cni_config_dir{string.Concat(skipped)}");
    }
}
