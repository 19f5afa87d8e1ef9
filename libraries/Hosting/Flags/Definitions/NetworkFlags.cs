using System.Net;
using System.Net.Sockets;
using System.Text.Json;

namespace MesosOrleans.Flags;

/// <summary>The agent's flags for container networks.</summary>
internal static class NetworkFlags
{
    public static readonly Flag<string?> ConfigDir = Flag.Optional("network_cni_config_dir", FlagKinds.Path,
        "Directory with a CNI configuration file or plugin list for each network. It is read at each launch.");

    public static readonly Flag<string> PluginsDir = Flag.Of("network_cni_plugins_dir", FlagKinds.Word,
        "/opt/cni/bin:/usr/lib/cni:/usr/libexec/cni", "Directories of the CNI plugins, separated by colons.");

    public static readonly Flag<TimeSpan> Timeout =
        Flag.Duration("network_cni_timeout", "30secs", "Time for one call of a CNI plugin, before it is killed.");

    public static readonly Flag<IPNetwork> BridgeSubnet = Flag.Of(
        "network_bridge_subnet",
        new FlagKind<IPNetwork>("CIDR", "an IPv4 subnet of at least four addresses, for example 172.30.240.0/20", text =>
            IPNetwork.Parse(text) is { BaseAddress.AddressFamily: AddressFamily.InterNetwork, PrefixLength: >= 8 and <= 30 } subnet
                ? subnet
                : throw new FormatException("it is not IPv4, or its prefix is not 8 to 30 bits")),
        "172.30.240.0/20", "Addresses of the network mesos-bridge. They are private to each machine.");

    public static readonly Flag<string> BridgeLeaseDir = Flag.Of("network_bridge_lease_dir", FlagKinds.Path, "/run/mesos/cni",
        "Directory that lists the used addresses of mesos-bridge. All agents of one machine must share it.");

    public static readonly Flag<ContainerDnsDefault[]?> DefaultDns = Flag.Optional(
        "default_container_dns",
        new FlagKind<ContainerDnsDefault[]>(
            "JSON", """JSON, for example {"mesos":[{"network_mode":"CNI","dns":{"nameservers":["10.0.0.2"]}}]}""",
            ContainerDnsDefault.Parse),
        "Resolver of the containers on a CNI network whose plugins name none.");

    public static readonly Flag[] All = [ConfigDir, PluginsDir, Timeout, BridgeSubnet, BridgeLeaseDir, DefaultDns];

    public static string? Validate(FlagValues values) =>
        values.Get(DefaultDns)?.Any(one => one.Mode != ContainerDnsDefault.Cni) == true
        && values.Get(ContainerizerFlags.Containerizers)?.Contains("docker") == true
            ? "--default_container_dns cannot configure Docker's networks: remove its 'docker' list, and set the resolver in the engine"
            : null;
}

/// <summary>One entry of <c>--default_container_dns</c>.</summary>
/// <param name="Mode">CNI, or for a DOCKER container BRIDGE or USER.</param>
/// <param name="Network">Null for all networks without an entry of their own.</param>
/// <param name="Dns">An object like the <c>dns</c> of a CNI result.</param>
internal sealed record ContainerDnsDefault(string Mode, string? Network, JsonElement Dns)
{
    public const string Cni = "CNI";

    public static ContainerDnsDefault[] Parse(string text)
    {
        try
        {
            using var document = JsonDocument.Parse(text);
            ContainerDnsDefault[] all =
            [
                .. from list in document.RootElement.EnumerateObject()
                   from entry in list.Value.EnumerateArray()
                   select Read(list.Name, entry),
            ];
            return all.DistinctBy(one => (one.Mode, one.Network)).Count() == all.Length
                ? all
                : throw new FormatException("two entries are for the same network");
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            throw new FormatException("each entry needs network_mode and dns.nameservers", e);
        }
    }

    private static ContainerDnsDefault Read(string list, JsonElement entry)
    {
        var (mode, dns) = (entry.GetProperty("network_mode").GetString(), entry.GetProperty("dns"));
        if ((list, mode) is not (("mesos", Cni) or ("docker", "BRIDGE" or "USER")))
            throw new FormatException($"the list '{list}' has the mode '{mode}'; give CNI in 'mesos', or BRIDGE or USER in 'docker'");
        var servers = dns.GetProperty("nameservers");
        return servers.GetArrayLength() > 0 && servers.EnumerateArray().All(server => IPAddress.IsValid(server.GetString()))
            ? new(mode, entry.TryGetProperty("network_name", out var name) ? name.GetString() : null, dns.Clone())
            : throw new FormatException("nameservers must list IP addresses");
    }
}
