using System.Net;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>An address in the result of a plugin.</summary>
internal sealed record CniAddress(IPAddress Address, IPNetwork Subnet, IPAddress? Gateway)
{
    public bool IsVersion4 => Address.AddressFamily == AddressFamily.InterNetwork;

    public NetworkAddress ToStatus() =>
        new() { IpAddress = Address.ToString(), Protocol = IsVersion4 ? NetworkProtocol.Version4 : NetworkProtocol.Version6 };
}

/// <summary>Reads what <c>ADD</c> printed: <c>ip4</c> and <c>ip6</c> up to CNI 0.2.0, and <c>ips</c> in later versions.</summary>
internal static class CniResult
{
    /// <exception cref="FormatException">An address is malformed.</exception>
    public static List<CniAddress> Addresses(JsonNode? result) => result?["ips"] is JsonArray ips
        ? [.. ips.Where(entry => !IsOnHost(result, entry)).Select(entry => Read(entry, "address"))]
        : [.. new[] { result?["ip4"], result?["ip6"] }.OfType<JsonNode>().Select(entry => Read(entry, "ip"))];

    /// <summary>Null unless it names servers.</summary>
    public static JsonObject? Dns(JsonNode? result) =>
        result?["dns"] is JsonObject dns && dns["nameservers"] is JsonArray { Count: > 0 } ? dns : null;

    /// <summary>The plugin bridge lists its bridge, the host's end of the link, and the container's end.</summary>
    public static string? HostEndOfLink(JsonNode? result) =>
        result?["interfaces"] is JsonArray and [_, { } host, _, ..] && string.IsNullOrEmpty((string?)host["sandbox"])
            ? (string?)host["name"]
            : null;

    // A result may also list the address of the host's end of a link.
    private static bool IsOnHost(JsonNode result, JsonNode? entry) =>
        (int?)entry?["interface"] is { } index && result["interfaces"] is JsonArray interfaces
        && interfaces.ElementAtOrDefault(index) is { } device && string.IsNullOrEmpty((string?)device["sandbox"]);

    private static CniAddress Read(JsonNode? entry, string field)
    {
        var text = $"{entry?[field]}";
        if (text.Split('/') is not [var left, var right] || !IPAddress.TryParse(left, out var address)
            || !byte.TryParse(right, out var bits) || bits > address.GetAddressBytes().Length * 8)
        {
            throw new FormatException($"'{text}' is not an address with a prefix length");
        }

        var masked = address.GetAddressBytes().Select((part, i) => (byte)(part & (0xFF00 >> Math.Clamp(bits - (8 * i), 0, 8))));
        var gateway = IPAddress.TryParse($"{entry!["gateway"]}", out var given) ? given : null;
        return new(address, new(new IPAddress([.. masked]), bits), gateway);
    }
}
