using System.Net;
using MesosOrleans.Routing;

namespace MesosOrleans.Flags;

/// <summary>The agent's flags for its router.</summary>
internal static class RouterFlags
{
    public const int DnsPort = 53;

    private static readonly FlagKind<IPEndPoint[]> Servers = new(
        "IP[:PORT],...", "addresses of single interfaces, for example 127.0.0.153 or 10.0.0.2:5353", text =>
        [
            .. text.Split(',', StringSplitOptions.TrimEntries).Select(one => IPEndPoint.TryParse(one, out var server)
                && one.Contains(server.Address.ToString(), StringComparison.OrdinalIgnoreCase)
                && server.Address.GetAddressBytes().Any(part => part > 0)
                    ? new IPEndPoint(server.Address, server.Port == 0 ? DnsPort : server.Port)
                    : throw new FormatException($"'{one}' is not one")),
        ]);

    public static readonly Flag<IPAddress?> PublishIp =
        Flag.Optional("publish_ip", FlagKinds.Ip, "Address on which services publish their ports. Defaults to --ip.");

    public static readonly Flag<(int First, int Last)> Ports = Flag.Of(
        "router_ports",
        new FlagKind<(int, int)>("FIRST-LAST", "a range of ports, for example 61000-64999", text =>
            PublishGrant.ParseRange(text) ?? throw new FormatException()),
        "61000-64999", "Local ports through which tasks reach the services that they use.");

    public static readonly Flag<string> Bridges = Flag.Of(
        "router_bridges", FlagKinds.Word, "docker0,docker_gwbridge,br-????????????",
        "Interfaces of this machine's container networks, with * and ? as wildcards. Their subnets may reach the router's local ports.");

    public static readonly Flag<int> MaxConnections = Flag.Integer(
        "router_max_connections", 4096, "Requests and connections that one service may have open in this agent's router.", min: 1,
        max: 1_000_000);

    public static readonly Flag<IPEndPoint[]?> Dns =
        Flag.Optional("dns", Servers, "Serves the domain 'mesos' on these addresses, over UDP and TCP. The port defaults to 53.");

    public static readonly Flag<IPEndPoint[]?> Forwarders = Flag.Optional(
        "dns_forwarders", Servers, "DNS servers for other domains. The router forwards only for this machine and its containers.");

    public static readonly Flag<bool> ContainerDns =
        Flag.Bool("container_dns", false, "Makes the server of --dns the resolver of containers with an image or a network.");

    public static readonly Flag[] All = [PublishIp, Ports, Bridges, MaxConnections, Dns, Forwarders, ContainerDns];

    public static string? Validate(FlagValues values) =>
        values.Get(Forwarders) is not null && values.Get(Dns) is null ? "--dns_forwarders needs --dns"
        : values.Get(Forwarders)?.Intersect(values.Get(Dns)!).Any() == true ? "--dns_forwarders must not name an address of --dns"
        : values.Get(ContainerDns) && values.Get(Dns)?.Any(server => server.Port == DnsPort) != true
            ? "--container_dns needs --dns with port 53, as in --dns=127.0.0.153"
        : null;
}
