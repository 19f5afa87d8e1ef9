using System.Net;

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
            PortRangeText.Parse(text) ?? throw new FormatException()),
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

    public static readonly Flag<long> MaxHeaderBytes = Flag.Bytes(
        "router_max_header_size", "64KB", "Limit for the URL of a request, and for the headers of a request or an answer.", min: 8 << 10,
        max: 1 << 20);

    public static readonly Flag<IPNetwork[]?> TrustedProxies = Flag.Optional(
        "router_trusted_proxies",
        new FlagKind<IPNetwork[]>("SUBNET,...", "addresses or subnets, for example 10.0.0.7,10.1.0.0/24", text =>
            [.. text.Split(',', StringSplitOptions.TrimEntries).Select(ParseSubnet)]),
        "Load balancers that may name a client's address and scheme.");

    public static readonly Flag<bool> ProxyProtocol = Flag.Bool(
        "router_proxy_protocol", false, "Expects the PROXY protocol's header on each TCP connection from --router_trusted_proxies.");

    public static readonly Flag<int?> HealthPort = Flag.OptionalValue(
        "router_health_port", FlagKinds.Integer(1, 65535, 8099), "Port on --publish_ip that answers 200, or 503 while the machine drains.");

    public static readonly Flag[] All =
    [
        PublishIp, Ports, Bridges, MaxConnections, MaxHeaderBytes, TrustedProxies, ProxyProtocol, HealthPort, Dns, Forwarders, ContainerDns,
    ];

    public static string? Validate(FlagValues values) => values.Get(ProxyProtocol) && values.Get(TrustedProxies) is null
        ? "--router_proxy_protocol needs --router_trusted_proxies"
        : ValidateDns(values);

    private static IPNetwork ParseSubnet(string text)
    {
        // .NET would read 10.1 as 10.0.0.1.
        var host = text.Split('/')[0];
        if (!IPAddress.TryParse(host, out var address) || (!host.Contains(':') && address.ToString() != host))
            throw new FormatException($"'{text}' is not one");

        return host == text ? new(address, 8 * address.GetAddressBytes().Length) : IPNetwork.Parse(text);
    }

    private static string? ValidateDns(FlagValues values) =>
        values.Get(Forwarders) is not null && values.Get(Dns) is null ? "--dns_forwarders needs --dns"
        : values.Get(Forwarders)?.Intersect(values.Get(Dns)!).Any() == true ? "--dns_forwarders must not name an address of --dns"
        : values.Get(ContainerDns) && values.Get(Dns)?.Any(server => server.Port == DnsPort) != true
            ? "--container_dns needs --dns with port 53, as in --dns=127.0.0.153"
        : null;
}
