using System.Collections.Immutable;
using MesosOrleans.Connection;
using MesosOrleans.ZooKeeper;

namespace MesosOrleans.Flags;

/// <summary>The agent's <c>--master</c>. Its released type is a list of addresses, so a ZooKeeper URL travels in the one entry.</summary>
internal static class AgentMasterKind
{
    public static FlagKind<ImmutableArray<HostPort>> Kind { get; } = FlagKinds.HostPorts with
    {
        Parse = text => MasterLocator.IsZooKeeper(text) ? [OfZooKeeper(text)] : FlagKinds.HostPorts.Parse(text),
        Format = masters => MasterLocator.Redacted(TextOf(masters)),
    };

    /// <summary>The text that <see cref="MasterConnection.Connect"/> takes.</summary>
    public static string TextOf(ImmutableArray<HostPort> masters) =>
        masters is [{ ZooKeeperUrl: { } url }] ? url : string.Join(',', masters);

    private static HostPort OfZooKeeper(string text)
    {
        var server = ZooKeeperUrl.Parse(text).Servers[0];
        return new HostPort(server.Host, server.Port) { ZooKeeperUrl = text };
    }
}
