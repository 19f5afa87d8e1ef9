using System.Net;
using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>Derives a container's <c>hosts</c> and <c>resolv.conf</c> from the machine's.</summary>
internal static class NameResolution
{
    /// <summary>The container's own name is added, because many programs look it up when they start.</summary>
    public static string Hosts(ContainerPlan plan, string machine)
    {
        var own = $"\t{OciSpecRules.HostnameOf(plan)}";
        var hasAddress = plan.NetworkDirectory is not null && machine.TrimEnd().EndsWith(own, StringComparison.Ordinal);
        return Lines([.. plan.Docker.ExtraHosts.Select(HostLine), machine.TrimEnd(), hasAddress ? "" : "127.0.1.1" + own]);
    }

    public static string Resolver(DockerOnly options, string machine)
    {
        var lines = machine.Split('\n').ToList();
        if (!options.Dns.IsEmpty) Replace("nameserver", options.Dns.Select(address => Address("dns", address)));
        if (!options.DnsSearch.IsEmpty) Replace("search", [string.Join(' ', options.DnsSearch)]);
        return Lines(lines);

        void Replace(string key, IEnumerable<string> values)
        {
            lines.RemoveAll(line => line.StartsWith(key, StringComparison.Ordinal));
            lines.AddRange(values.Select(value => $"{key} {value}"));
        }
    }

    private static string HostLine(string text) => text.Split([':', '='], 2) is [{ Length: > 0 } name, var address]
        ? $"{Address("add-host", address)}\t{name}"
        : throw new ContainerizerException($"container option '--add-host {text}': expected NAME:ADDRESS");

    private static string Address(string option, string text) => IPAddress.TryParse(text, out var address)
        ? address.ToString()
        : throw new ContainerizerException($"container option '--{option}': '{text}' is not an IP address");

    private static string Lines(IEnumerable<string> lines) =>
        string.Concat(lines.Where(line => line.Length > 0).Select(line => line + "\n"));
}
