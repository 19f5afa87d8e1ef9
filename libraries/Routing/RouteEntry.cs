namespace MesosOrleans.Routing;

/// <summary>
/// One row of the route table: a service, or the DNS names of one agent or of the cluster. A change replaces a whole row.
/// </summary>
/// <param name="Key">A service's ID, <see cref="ClusterKey"/>, or "@" and an agent's ID.</param>
/// <param name="Tasks">The tasks that may get traffic.</param>
/// <param name="Ports">The names of a service's TCP ports. A port without a name has an empty one.</param>
/// <param name="Routes">What a service publishes on the receiving agent.</param>
/// <param name="Names">The DNS names that belong to no task.</param>
public sealed record RouteEntry(string Key, TaskEndpoint[] Tasks, string[] Ports, PublishedRoute[] Routes, HostName[] Names)
{
    public const string ClusterKey = "@";

    public static bool IsService(string key) => key.StartsWith('/');
}

public sealed record TaskEndpoint(
    string Framework, string Name, string TaskId, string AgentId, string AgentIp, string? ContainerIp, int? Index, TaskPort[] Ports)
{
    /// <summary>What the copy's own version publishes. It is null in the rows of an earlier release.</summary>
    public CopyRoute[]? Routes { get; init; }

    /// <summary>True if every machine has a network of its own with this <see cref="ContainerIp"/>, as with a bridge.</summary>
    public bool IsAddressLocal { get; init; }
}

/// <summary>How one copy wants the traffic of a published address.</summary>
public sealed record CopyRoute(int Port, RouteProtocol Protocol, string Host, string Path, string PortName)
{
    public bool StripsPath { get; init; }

    public bool SendsProxyHeader { get; init; }
}

/// <summary>A port on the agent's address, or else on the container's.</summary>
public sealed record TaskPort(string Name, string Protocol, int Number, bool IsOnHost)
{
    /// <summary>The number by which the service's group asks for this port, or 0.</summary>
    public int Declared { get; init; }
}

/// <summary>A name below <c>mesos</c>, and the name of the SRV record that points to it.</summary>
public sealed record HostName(string Name, string Ip, string? Service = null, int Port = 0, bool IsFramework = false);

public enum RouteProtocol
{
    Tcp,
    Http,

    /// <summary>The copies speak HTTP/2 without TLS, as gRPC servers do.</summary>
    Http2,
    Udp,
}

/// <summary>An empty host matches any name, and an empty port name means the first TCP port.</summary>
public sealed record PublishedRoute(int Port, RouteProtocol Protocol, string Host, string Path, string PortName)
{
    public RouteCertificate? Tls { get; init; }

    /// <summary>When the route was defined. A restore can bring two claims together, and the later one wins.</summary>
    public long Since { get; init; }

    public bool StripsPath { get; init; }

    public bool SendsProxyHeader { get; init; }

    public bool IsSticky { get; init; }

    public bool LogsAccess { get; init; }

    /// <summary>If not 0, the route only redirects to HTTPS on this port.</summary>
    public int RedirectsTo { get; init; }

    /// <summary>The thumbprint of the cluster's ACME account, with which the router answers the host's HTTP-01 challenges.</summary>
    public string? AcmeThumbprint { get; init; }

    /// <summary>For a copy whose own version does not publish this address.</summary>
    public CopyRoute ForAnyCopy() =>
        new(Port, Protocol, Host, Path, PortName) { StripsPath = StripsPath, SendsProxyHeader = SendsProxyHeader };
}

/// <summary>The PEM text holds a key and its chain. It is null if the secret cannot be read.</summary>
public sealed record RouteCertificate(string Secret, long Version = 0, string? Pem = null);
