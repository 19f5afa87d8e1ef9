using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>What a container holds, and what <c>DEL</c> needs to release it whatever has happened to the configuration files.</summary>
internal sealed record NetworkRecord(string Hostname, string SearchPath, List<JoinedNetwork> Networks)
{
    public NetworkGateway? Gateway { get; set; }

    public bool HasOwnResolver { get; set; }
}

/// <summary>One network of a container.</summary>
/// <param name="Interface">The device in the container.</param>
/// <param name="Request">The task's <c>NetworkInfo</c>.</param>
/// <param name="Plugins">The inputs of the plugins that are owed a <c>DEL</c>.</param>
internal sealed record JoinedNetwork(string Interface, JsonNode Request, List<JsonObject> Plugins)
{
    /// <summary>How many of the first plugins are known to have completed <c>ADD</c>.</summary>
    public int Added { get; set; }

    /// <summary>The last output of <c>ADD</c>.</summary>
    public JsonNode? Result { get; set; }

    /// <summary>The device that links the container to a bridge. Null unless the agent can join it again with the same address.</summary>
    [JsonIgnore]
    public string? BridgePort =>
        Plugins is [var first, ..] && CniNetwork.TypeOf(first) == "bridge" && $"{first["ipam"]?["type"]}" == "host-local"
            ? CniResult.HostEndOfLink(Result)
            : null;

    [JsonIgnore]
    public bool HasNatRules => Plugins.Exists(plugin => CniNetwork.MapsPortsInIptables(plugin) || CniNetwork.MasqueradesInIptables(plugin));

    public JoinedNetwork Copy() => this with { Plugins = Plugins.ConvertAll(plugin => plugin.DeepClone().AsObject()) };

    public NetworkInfo ToStatus() => NetworkInfoCodec.Instance.FromJson(Encoding.UTF8.GetBytes(Request.ToJsonString()), Dialect.V1) with
    {
        IpAddresses = [.. CniResult.Addresses(Result).Select(address => address.ToStatus())],
    };
}

/// <summary>Keeps a directory for each container with a network, in <c>meta/networks</c>. It outlives a reboot, as leases may.</summary>
internal sealed class NetworkStore(string root)
{
    private const string RecordName = "network.json", NestedName = "nested";

    public IEnumerable<ContainerId> Containers => NamesIn(root);

    public string DirectoryOf(ContainerId container) => Path.Combine(root, container.Value);

    public string NamespaceOf(ContainerId container) => Path.Combine(DirectoryOf(container), ContainerNetworks.NamespaceFile);

    /// <summary>Returns when the record is on the disk.</summary>
    public void Write(ContainerId container, NetworkRecord record)
    {
        ResourceCheckpointFile.CreateDurably(DirectoryOf(container));
        var json = JsonSerializer.SerializeToUtf8Bytes(record, AgentFilesJson.Default.NetworkRecord);
        CheckpointFileStore.Replace(RecordOf(container), json, flushes: true);
        using var directory = DirectoryHandle.Open(DirectoryOf(container));
        directory.Flush();
    }

    /// <summary>Null if the agent ended before it wrote one, and so before any plugin ran.</summary>
    public NetworkRecord? Read(ContainerId container) => File.Exists(RecordOf(container))
        ? JsonSerializer.Deserialize(File.ReadAllBytes(RecordOf(container)), AgentFilesJson.Default.NetworkRecord)
        : null;

    public IEnumerable<ContainerId> NestedIn(ContainerId parent) => NamesIn(Path.Combine(DirectoryOf(parent), NestedName));

    public void AddNested(ContainerId parent, ContainerId child) => Directory.CreateDirectory(MarkOf(parent, child));

    public void RemoveNested(ContainerId parent, ContainerId child) => Directory.Delete(MarkOf(parent, child));

    public void Remove(ContainerId container)
    {
        if (!Directory.Exists(DirectoryOf(container))) return;
        NetworkNamespace.Remove(NamespaceOf(container));
        Directory.Delete(DirectoryOf(container), recursive: true);
    }

    private string RecordOf(ContainerId container) => Path.Combine(DirectoryOf(container), RecordName);

    private string MarkOf(ContainerId parent, ContainerId child) => Path.Combine(DirectoryOf(parent), NestedName, child.Value);

    private static IEnumerable<ContainerId> NamesIn(string directory) =>
        (Directory.Exists(directory) ? Directory.GetDirectories(directory) : []).Select(path => new ContainerId(Path.GetFileName(path)));
}
