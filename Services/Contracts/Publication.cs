using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>An address at which the routers serve a service.</summary>
[GenerateSerializer, Immutable, Alias("mesos.Publication")]
internal sealed record Publication
{
    [Id(0)]
    public int Port { get; init; }

    /// <summary>"tcp", "http" or "http2".</summary>
    [Id(1)]
    public string Protocol { get; init; } = "tcp";

    /// <summary>An empty host matches any.</summary>
    [Id(2)]
    public string Host { get; init; } = "";

    [Id(3)]
    public string Path { get; init; } = "/";

    /// <summary>An empty name means the first TCP port.</summary>
    [Id(4)]
    public string PortName { get; init; } = "";

    /// <summary>The name of the secret with the key and the certificates.</summary>
    [Id(5)]
    public string? TlsSecret { get; init; }

    /// <summary>The attributes, or the host name, that an agent must have.</summary>
    [Id(6)]
    public ImmutableArray<Label> Agents { get => field.IsDefault ? [] : field; init; }

    internal bool IsTcp => Protocol == "tcp";

    public bool ConflictsWith(Publication other) =>
        Port == other.Port && (IsTcp || other.IsTcp || (Host, Path) == (other.Host, other.Path));

    public bool IsServedBy(AgentPlace agent) => Agents.All(wanted => agent.ValueOf(wanted.Key) == wanted.Value);

    public string UrlOn(string agent)
    {
        var (scheme, usual) = IsTcp ? ("tcp", 0) : TlsSecret is null ? ("http", 80) : ("https", 443);
        var host = Host != "" ? Host : agent.Contains(':') ? $"[{agent}]" : agent;
        return $"{scheme}://{host}{(Port == usual ? "" : $":{Port}")}{(IsTcp ? "" : Path)}";
    }

    public override string ToString() => UrlOn("*");
}

/// <summary>The part of the service scheduler that routing needs. Only silos may call it.</summary>
[Alias("mesos.IServiceRoutesGrain")]
internal interface IServiceRoutesGrain : IGrainWithIntegerKey
{
    /// <summary>Waits up to a second for changed services. The scheduler delays the kills of those that a router is behind on.</summary>
    [Alias("ReadRoutes")]
    Task<RouteUpdate?> ReadRoutes(RouteCursor cursor, string[] lagging);

    [Alias("ReadGrants")]
    Task<PublishGrant[]> ReadGrants();

    /// <summary>Replaces or removes a role's grant. The caller checks the right to do so.</summary>
    [Alias("SetGrant"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> SetGrant(string role, PublishGrant? grant);
}
