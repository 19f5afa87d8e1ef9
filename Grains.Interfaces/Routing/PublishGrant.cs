using MesosOrleans.Flags;

namespace MesosOrleans.Routing;

/// <summary>What the services of a role, and of the roles below it, may publish. A port is a number or a range such as 8000-8099.</summary>
/// <param name="Role">The role.</param>
/// <param name="Ports">The ports that a service may take for TCP, or for HTTP without a host name.</param>
/// <param name="Hosts">Host names. <c>*.example.com</c> stands for all names below that domain.</param>
/// <param name="SharedPorts">Further ports on which these host names may be served.</param>
[GenerateSerializer, Immutable, Alias("mesos.PublishGrant")]
internal sealed record PublishGrant(
    [property: Id(0)] string Role, [property: Id(1)] string[] Ports, [property: Id(2)] string[] Hosts,
    [property: Id(3)] string[] SharedPorts)
{
    /// <summary>By role. The service scheduler writes these records, and the masters read them for host ports.</summary>
    public static readonly Registrar.RecordKind<PublishGrant> Kind = new("service-grant");

    public static bool IsHost(string? host) => host is { Length: <= 253 } && (host is ['*', '.', .. var rest] ? rest : host).Split('.').All(
        label => label is { Length: <= 63 } and [not '-', ..] and [.., not '-']
            && label.All(c => c is '-' or (>= 'a' and <= 'z') or (>= '0' and <= '9')));

    public string? Validate() => Ports.Concat(SharedPorts).Where(port => PortRangeText.Parse(port) is null)
        .Select(port => $"'{port}' is not a port or a range, such as 5432 or 8000-8099")
        .Concat(Hosts.Where(host => !IsHost(host)).Select(host => $"'{host}' is not a host name in lower case, such as *.example.com"))
        .FirstOrDefault() ?? (Ports.Length + Hosts.Length is 0 or > 1024 ? "A grant needs 1 to 1024 ports or host names" : null);

    public bool AppliesTo(string role) => role == Role || role.StartsWith(Role + "/", StringComparison.Ordinal);

    public bool Allows(int port, string host) => host == "" ? Has(Ports, port) : (Has(Ports, port) || Has(SharedPorts, port))
        && Hosts.Any(allowed => Covers(allowed, host));

    /// <summary>How closely the grant names a host: 0 if not at all, more for a longer wildcard, and most for the name itself.</summary>
    public int SpecificityFor(string host) =>
        Hosts.Where(allowed => Covers(allowed, host)).Select(allowed => allowed == host ? int.MaxValue : allowed.Length).Append(0).Max();

    public bool SharesPort(int port) => Has(SharedPorts, port);

    public override string ToString() => string.Join(", and ", new[]
    {
        Ports is [] ? null : $"the ports {string.Join(',', Ports)}",
        Hosts is [] ? null : $"the hosts {string.Join(',', Hosts)} on the ports {string.Join(',', SharedPorts.Union(Ports))}",
    }.OfType<string>());

    private static bool Covers(string allowed, string host) =>
        allowed == host || (allowed[0] == '*' && host.EndsWith(allowed[1..], StringComparison.Ordinal));

    private static bool Has(string[] ranges, int port) =>
        ranges.Select(PortRangeText.Parse).Any(range => range?.First <= port && port <= range?.Last);
}
