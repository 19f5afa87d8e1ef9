using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.Values;

/// <summary>Where disk space lies, and the persistent volume that occupies it (mesos.Resource.DiskInfo).</summary>
[GenerateSerializer, Immutable, Alias("mesos.DiskInfo")]
public sealed record DiskInfo
{
    /// <summary>Set for a persistent volume.</summary>
    [Id(1)]
    public Persistence? Persistence { get; init; }

    /// <summary>Where the volume appears in the sandbox. Each task may choose its own path and mode.</summary>
    [Id(2)]
    public Volume? Volume { get; init; }

    /// <summary>Null for the disk of the agent's work directory.</summary>
    [Id(3)]
    public DiskSource? Source { get; init; }
}

/// <summary>Names a persistent volume (mesos.Resource.DiskInfo.Persistence).</summary>
/// <param name="Id">Unique within a role on one agent.</param>
/// <param name="Principal">Who created the volume.</param>
[GenerateSerializer, Immutable, Alias("mesos.Persistence"), Message]
public sealed record Persistence([property: Id(1)] string Id, [property: Id(2)] string? Principal = null);

/// <summary>An additional disk of an agent (mesos.Resource.DiskInfo.Source).</summary>
/// <param name="Type">Path or Mount.</param>
/// <param name="Root">The disk's directory on the agent.</param>
[GenerateSerializer, Immutable, Alias("mesos.DiskSource")]
public sealed record DiskSource([property: Id(0)] DiskSourceType Type, [property: Id(1)] string Root);

/// <summary>Kinds of disks (mesos.Resource.DiskInfo.Source.Type).</summary>
[WireEnum]
public enum DiskSourceType
{
    /// <summary>A kind that this version does not know.</summary>
    Unknown = 0,

    /// <summary>A directory that can hold several volumes.</summary>
    Path = 1,

    /// <summary>A file system that is only used as a whole.</summary>
    Mount = 2,

    /// <summary>Needs a resource provider, and is refused.</summary>
    Block = 3,

    /// <summary>Needs a resource provider, and is refused.</summary>
    Raw = 4,
}
