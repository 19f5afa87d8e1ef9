using System.Collections.Immutable;
using System.Net;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>The silo that hosts the registrar, as operators see it (mesos.MasterInfo).</summary>
[GenerateSerializer, Immutable, Alias("mesos.MasterInfo")]
public sealed record MasterInfo
{
    /// <summary><c>YYYYMMDD-HHMMSS-ip-port-pid</c> (rule 1.7).</summary>
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>The address of its HTTP endpoints as text.</summary>
    [Id(2)]
    public required string Ip { get; init; }

    /// <summary>The port of its HTTP endpoints.</summary>
    [Id(3)]
    public required int Port { get; init; }

    /// <summary><c>master@ip:port</c>.</summary>
    [Id(4)]
    public required string Pid { get; init; }

    /// <summary>The name that it is reached by.</summary>
    [Id(5)]
    public required string Hostname { get; init; }

    /// <summary>The master's region and zone; null without <c>--domain</c>.</summary>
    [Id(8)]
    public DomainInfo? Domain { get; init; }

    /// <summary>When it became the leader. Ours, for <c>elected_time</c>.</summary>
    [Id(100)]
    public DateTimeOffset ElectedAt { get; init; }
}

/// <summary>The same as it travels in the HTTP APIs of Mesos 1.x (mesos.MasterInfo).</summary>
[Message]
internal sealed record MasterInfoMessage
{
    [Id(1)]
    public required string Id { get; init; }

    /// <summary>See <see cref="Number"/>.</summary>
    [Id(2)]
    public required uint Ip { get; init; }

    [Id(3), Wire(Required = true)]
    public uint Port { get; init; } = 5050;

    [Id(4)]
    public string? Pid { get; init; }

    [Id(5)]
    public string? Hostname { get; init; }

    [Id(6)]
    public string? Version { get; init; }

    [Id(7)]
    public AddressMessage? Address { get; init; }

    [Id(8)]
    public DomainInfo? Domain { get; init; }

    /// <summary>Only the operator API lists these. An agent of Mesos would change its protocol for them.</summary>
    [Id(9)]
    public ImmutableArray<MasterCapability> Capabilities { get; init; } = [];

    /// <param name="master">Who.</param>
    /// <param name="version">The release of Mesos that it speaks for.</param>
    public static MasterInfoMessage Of(MasterInfo master, string version) => new()
    {
        Id = master.Id,
        Ip = Number(master.Ip),
        Port = (uint)master.Port,
        Pid = master.Pid,
        Hostname = master.Hostname,
        Version = version,
        Domain = master.Domain,
        Address = new AddressMessage { Hostname = master.Hostname, Ip = master.Ip, Port = master.Port },
    };

    /// <summary>An address in network byte order, read as a number of this machine, as Mesos has it; 0 for what is none of IPv4.</summary>
    public static uint Number(string ip) => IPAddress.TryParse(ip, out var address) ? BitConverter.ToUInt32(address.MapToIPv4().GetAddressBytes()) : 0;
}

/// <summary>Where something answers (mesos.Address).</summary>
[Message]
internal sealed record AddressMessage
{
    [Id(1)]
    public string? Hostname { get; init; }

    [Id(2)]
    public string? Ip { get; init; }

    [Id(3)]
    public required int Port { get; init; }
}
