namespace MesosOrleans.Http;

/// <summary>What a silo knows of itself from its start on, for its documents and pages.</summary>
public sealed record SiloFacts
{
    /// <summary><c>YYYYMMDD-HHMMSS-ip-port-process</c>, drawn at the start (rule 1.7).</summary>
    public required string Id { get; init; }

    public required DateTimeOffset StartedAt { get; init; }

    /// <summary>The address that others reach its HTTP by.</summary>
    public required string Ip { get; init; }

    public required int Port { get; init; }

    public required string Hostname { get; init; }

    public Protocol.DomainInfo? Domain { get; init; }

    /// <summary><c>http</c> or <c>https</c>; the same for all silos and agents of a cluster.</summary>
    public string Scheme { get; init; } = "http";

    /// <summary>Flag to text, of all flags that have a value; secrets masked.</summary>
    public required IReadOnlyDictionary<string, string> ShownFlags { get; init; }

    /// <summary>The cluster's name for people; null without <c>--cluster</c>.</summary>
    public string? Cluster { get; init; }

    /// <summary>Of this product.</summary>
    public required string Version { get; init; }

    /// <summary>When this program was built.</summary>
    public required DateTimeOffset BuiltAt { get; init; }

    /// <summary>What it was built from.</summary>
    public GitOrigin Git { get; init; } = new();

    public string Pid => $"master@{Ip}:{Port}";
}
