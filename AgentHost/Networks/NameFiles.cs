using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers.Mesos;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>The <c>hosts</c>, <c>hostname</c> and <c>resolv.conf</c> of a container with a network of its own.</summary>
internal static class NameFiles
{
    private const string Hosts = "hosts", Hostname = "hostname", Resolver = "resolv.conf";
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    // With systemd-resolved, the first names only a stub on loopback, and the second has the real servers.
    private static readonly string[] MachineResolvers = ["/etc/resolv.conf", "/run/systemd/resolve/resolv.conf"];

    /// <summary>The mounts of a container without an image. A file that the machine lacks cannot be covered.</summary>
    public static IEnumerable<BindMount> MountsOf(ContainerNetwork network) => new[] { Hosts, Hostname, Resolver }
        .Select(name => new BindMount(Path.Combine(network.Directory, name), $"/etc/{name}")).Where(mount => File.Exists(mount.Target));

    /// <summary>Without <paramref name="dns"/>, the container gets the machine's resolver.</summary>
    public static void Write(ContainerNetwork network, JsonObject? dns)
    {
        var own = network.Infos.SelectMany(info => info.IpAddresses).Select(one => one.IpAddress).DefaultIfEmpty("127.0.1.1");
        Write(network, Hosts, ["127.0.0.1\tlocalhost", "::1\tlocalhost", .. own.Select(address => $"{address}\t{network.Hostname}")]);
        Write(network, Hostname, [network.Hostname]);
        Write(network, Resolver, dns is null ? Reachable(MachineResolvers.Where(File.Exists).Select(File.ReadAllLines)) : LinesOf(dns));
    }

    /// <summary>Puts an address for each name before the container's own line, which containerizers expect last.</summary>
    public static void AddHosts(ContainerNetwork network, IEnumerable<Protocol.Label> addresses) => Write(network, Hosts,
        [.. addresses.Select(one => $"{one.Value}\t{one.Key}"), .. File.ReadAllLines(Path.Combine(network.Directory, Hosts))]);

    public static void SetNameServer(ContainerNetwork network, string server) => Write(network, Resolver,
        [.. File.ReadAllLines(Path.Combine(network.Directory, Resolver)).Where(line => ServerOf(line) is null), $"nameserver {server}"]);

    /// <summary>The first file that names a server which a container can reach, without the servers on the host's loopback.</summary>
    public static string[] Reachable(IEnumerable<string[]> files)
    {
        var cleaned = files.Select(lines => Array.FindAll(lines, line => ServerOf(line) is not { } ip || !IPAddress.IsLoopback(ip)))
            .ToList();
        return cleaned.Find(lines => lines.Any(line => ServerOf(line) is not null)) ?? cleaned.FirstOrDefault([]);
    }

    private static IPAddress? ServerOf(string line) =>
        line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries) is ["nameserver", var text, ..]
        && IPAddress.TryParse(text, out var ip) ? ip : null;

    private static IEnumerable<string> LinesOf(JsonObject dns)
    {
        foreach (var server in dns["nameservers"]!.AsArray()) yield return $"nameserver {server}";
        if ($"{dns["domain"]}" is [_, ..] domain) yield return $"domain {domain}";
        if (dns["search"] is JsonArray { Count: > 0 } search) yield return $"search {string.Join(' ', search)}";
        if (dns["options"] is JsonArray { Count: > 0 } options) yield return $"options {string.Join(' ', options)}";
    }

    private static void Write(ContainerNetwork network, string name, IEnumerable<string> lines)
    {
        var path = Path.Combine(network.Directory, name);
        File.WriteAllLines(path, lines);
        File.SetUnixFileMode(path, Readable);
    }
}
