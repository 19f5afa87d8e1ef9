using System.Globalization;
using System.Net;
using System.Text;
using System.Text.Json;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;
using MesosOrleans.ZooKeeper;

namespace MesosOrleans.Connection;

/// <summary>A node with which a master announces itself in ZooKeeper. Clients follow the one with the lowest sequence number.</summary>
/// <param name="Name">A label and ten digits.</param>
/// <param name="Address"><c>IP:PORT</c>; null if the data cannot be read.</param>
/// <param name="IsEphemeral">True for the node of a Mesos master. Silos make persistent nodes.</param>
/// <param name="Holders">The node's children, one for each silo that answers at the address.</param>
internal sealed record MasterNode(string Name, string? Address, bool IsEphemeral, IReadOnlyList<string> Holders)
{
    public const string JsonLabel = "json.info_", ProtobufLabel = "info_";

    private const int Digits = 10;

    public string Label => Name[..^Digits];

    /// <summary>The nodes under a path, the leading one first.</summary>
    public static async Task<List<MasterNode>> ReadAll(ZooKeeperClient client, string path, CancellationToken cancel)
    {
        var names = (await client.GetChildren(path, cancel)).Where(name => name.Length >= Digits && name[^Digits..].All(char.IsAsciiDigit));
        var nodes = new List<MasterNode>();
        foreach (var name in names.OrderBy(name => name[^Digits..], StringComparer.Ordinal))
        {
            if (await client.Get($"{path}/{name}", cancel) is { } node)
            {
                var holders = node.ChildCount == 0 ? [] : await client.GetChildren($"{path}/{name}", cancel);
                nodes.Add(new MasterNode(name, AddressOf(name[..^Digits], node.Data), node.IsEphemeral, holders));
            }
        }

        return nodes;
    }

    public static byte[] DataOf(string label, MasterInfoMessage master) =>
        MasterInfoMessageCodec.Instance.Write(master, FormatOf(label), Dialect.V1);

    public static string? AddressOf(string label, byte[] data)
    {
        try
        {
            // The oldest masters write their PID as text, without a label.
            var master = label.Length == 0 ? null : MasterInfoMessageCodec.Instance.Read(data, FormatOf(label), Dialect.V1);
            var text = master is null ? Encoding.UTF8.GetString(data)
                : IPAddress.TryParse(master.Address?.Ip, out var ip) ? new HostPort(ip.ToString(), master.Address!.Port).ToString()
                : string.Create(CultureInfo.InvariantCulture, $"{new IPAddress(master.Ip)}:{master.Port}");
            return HostPort.Parse(text).ToString();
        }
        catch (Exception e) when (e is MessageException or JsonException or FormatException)
        {
            return null;
        }
    }

    private static MessageFormat FormatOf(string label) => label == JsonLabel ? MessageFormat.Json : MessageFormat.Protobuf;
}
