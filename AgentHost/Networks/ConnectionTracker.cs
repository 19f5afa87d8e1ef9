using System.Buffers.Binary;
using System.ComponentModel;
using System.Net;
using System.Net.Sockets;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>
/// Removes stale flows from the kernel's connection tracking. The kernel applies NAT rules only to a flow's first packet, and each
/// further packet renews the entry. A steady UDP sender would therefore never notice that a host port has a new owner.
/// </summary>
internal sealed partial class ConnectionTracker(ILogger<ConnectionTracker> log)
{
    private const ushort GetEntries = 0x101, DeleteEntry = 0x102;
    private const int HeaderBytes = 4, NoSuchEntry = 2, Sctp = 132;

    // The attributes in linux/netfilter/nfnetlink_conntrack.h.
    private const int OriginalTuple = 1, ReplyTuple = 2, TupleAddresses = 1, TupleProtocol = 2;
    private const int Version4Source = 1, Version6Source = 3, ProtocolNumber = 1, DestinationPort = 3;

    /// <summary>Call this once the ports are mapped. A TCP client needs no help, because it connects anew.</summary>
    public void ForgetFlowsPast(JoinedNetwork network)
    {
        var status = network.ToStatus();
        var ports = status.PortMappings.Select(one => (Protocol: NumberOf(one), Port: (int)one.HostPort))
            .Where(one => one.Protocol != (int)ProtocolType.Tcp).ToHashSet();
        if (ports.Count == 0) return;
        var container = AddressesOf(network);
        var machine = MachineNetwork.Addresses();
        Forget(flow => ports.Contains((flow.Protocol, flow.Port)) && !container.Contains(flow.Receiver)
            && (machine.Contains(flow.Destination) || IPAddress.IsLoopback(flow.Destination)));
    }

    /// <summary>Call this after the mappings are gone, and before the container's addresses are free.</summary>
    public void ForgetFlowsOf(JoinedNetwork network)
    {
        var container = AddressesOf(network);
        if (container.Count > 0) Forget(flow => container.Contains(flow.Receiver) || container.Contains(flow.Source));
    }

    private static HashSet<IPAddress> AddressesOf(JoinedNetwork network) =>
        [.. CniResult.Addresses(network.Result).Select(one => one.Address)];

    private static int NumberOf(PortMapping mapping) => ContainerNetworks.ProtocolOf(mapping) switch
    {
        "udp" => (int)ProtocolType.Udp,
        "sctp" => Sctp,
        _ => (int)ProtocolType.Tcp,
    };

    private static Flow Parse(ReadOnlySpan<byte> entry)
    {
        var original = Netlink.Attribute(entry[HeaderBytes..], OriginalTuple);
        var reply = Netlink.Attribute(entry[HeaderBytes..], ReplyTuple);
        var protocol = Netlink.Attribute(original, TupleProtocol);
        var port = Netlink.Attribute(protocol, DestinationPort);
        return new(
            Netlink.Attribute(protocol, ProtocolNumber)[0], AddressIn(original, isSource: true), AddressIn(original, isSource: false),
            port.IsEmpty ? 0 : BinaryPrimitives.ReadUInt16BigEndian(port), AddressIn(reply, isSource: true));
    }

    private static IPAddress AddressIn(ReadOnlySpan<byte> tuple, bool isSource)
    {
        var addresses = Netlink.Attribute(tuple, TupleAddresses);
        var side = isSource ? 0 : 1;
        var version4 = Netlink.Attribute(addresses, Version4Source + side);
        return new(version4.IsEmpty ? Netlink.Attribute(addresses, Version6Source + side) : version4);
    }

    private static void Delete(Netlink netlink, byte[] entry)
    {
        try
        {
            netlink.Change(DeleteEntry, entry);
        }
        catch (Win32Exception e) when (e.NativeErrorCode == NoSuchEntry)
        {
            // The entry has expired since the dump.
        }
    }

    private void Forget(Func<Flow, bool> isStale)
    {
        try
        {
            using var netlink = new Netlink(Netlink.Netfilter);
            var stale = new List<byte[]>();
            netlink.Dump(GetEntries, new byte[HeaderBytes], entry =>
            {
                if (isStale(Parse(entry))) stale.Add(entry.ToArray());
            });
            foreach (var entry in stale) Delete(netlink, entry);
        }
        catch (Win32Exception e)
        {
            LogKept(log, e.Message);
        }
    }

    [LoggerMessage(7601, LogLevel.Warning,
        "UDP senders may miss a host port's new owner, because its flows cannot be removed: {Problem}. Load nf_conntrack_netlink")]
    private static partial void LogKept(ILogger log, string problem);

    /// <summary>The receiver differs from the destination if NAT has changed the flow.</summary>
    private readonly record struct Flow(int Protocol, IPAddress Source, IPAddress Destination, int Port, IPAddress Receiver);
}
