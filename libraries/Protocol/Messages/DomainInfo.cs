using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>Where a master or an agent is (mesos.DomainInfo).</summary>
[GenerateSerializer, Immutable, Alias("mesos.DomainInfo"), Message]
public sealed record DomainInfo
{
    /// <summary>The region and zone.</summary>
    [Id(1)]
    public FaultDomain? FaultDomain { get; init; }

    /// <summary><c>REGION/ZONE</c>.</summary>
    public override string ToString() => FaultDomain is var (region, zone) ? $"{region.Name}/{zone.Name}" : "";
}

/// <summary>Machines that may fail together (mesos.DomainInfo.FaultDomain).</summary>
/// <param name="Region">Machines of different regions are far apart.</param>
/// <param name="Zone">A part of the region.</param>
[GenerateSerializer, Immutable, Alias("mesos.FaultDomain"), Message]
public sealed record FaultDomain([property: Id(1)] DomainName Region, [property: Id(2)] DomainName Zone);

/// <summary>A region or a zone (mesos.DomainInfo.FaultDomain.RegionInfo and ZoneInfo).</summary>
/// <param name="Name">As the operator gave it.</param>
[GenerateSerializer, Immutable, Alias("mesos.DomainName"), Message]
public sealed record DomainName([property: Id(1)] string Name);
