using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Flags;

/// <summary>The flags for programs that are built on libmesos.</summary>
internal static class LibprocessFlags
{
    private const string NetworksExpected = "IPv4 networks with commas between, for example 10.0.0.0/8,192.168.1.7/32";
    private const string AddressExpected = "an IPv4 address and a port, for example 10.0.0.100:5050";

    public static readonly Flag<bool?> Enabled = Flag.OptionalValue("libprocess", FlagKinds.Bool,
        "Serves programs built on libmesos at the HTTP port. If unset, this is on when --ip is a loopback address or with --insecure.");

    public static readonly Flag<ImmutableArray<IPNetwork>?> Networks = Flag.OptionalValue("libprocess_networks",
        new FlagKind<ImmutableArray<IPNetwork>>(
            "CIDR,...", NetworksExpected, text => [.. CommentedText.Items(text).Select(ParseNetwork)], all => string.Join(',', all)),
        "Networks of libmesos programs whose messages arrive from another address, as through a proxy or NAT.");

    public static readonly Flag<IPEndPoint?> Address = Flag.Optional("libprocess_address",
        new FlagKind<IPEndPoint>("IP:PORT", AddressExpected, ParseAddress),
        "The master's address as libmesos programs dial it, such as a load balancer's. The default is this silo's advertised address.");

    public static readonly Flag<bool> Downgrade = Flag.Bool("libprocess_downgrade", false,
        "With TLS, also exchanges plain text with libmesos programs that have no TLS. HTTP still needs TLS.");

    public static ImmutableArray<Flag> OfSilo => [Enabled, Networks, Address, Downgrade];

    public static bool IsOn(FlagValues values) =>
        values.Get(Enabled) ?? (IPAddress.IsLoopback(values.Get(ProcessFlags.Ip)) || values.Get(SecurityFlags.Insecure));

    /// <summary>Returns why the silo's flags contradict each other, or null.</summary>
    public static string? Validate(FlagValues values) =>
        !IsOn(values) && (values.Get(Networks) is not null || values.Get(Address) is not null || values.Get(Downgrade))
            ? "--libprocess_networks, --libprocess_address and --libprocess_downgrade have no effect here without --libprocess: add it"
        : values.Get(Downgrade) && values.Get(TlsFlags.Authority) is null
            ? "--libprocess_downgrade has no effect without TLS: give --tls_cert, --tls_key and --tls_ca, or leave it out"
        : null;

    private static IPNetwork ParseNetwork(string text) =>
        IPNetwork.TryParse(text, out var network) && IsIPv4(network.BaseAddress) && network.ToString() == text
            ? network
            : throw FlagKinds.Bad(text, "a network", NetworksExpected);

    private static IPEndPoint ParseAddress(string text) =>
        IPEndPoint.TryParse(text, out var address) && IsIPv4(address.Address) && address.Port != 0 && address.ToString() == text
        && !address.Address.Equals(IPAddress.Any)
            ? address
            : throw FlagKinds.Bad(text, "an address", AddressExpected);

    private static bool IsIPv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;
}
