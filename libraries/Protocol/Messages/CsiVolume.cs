using System.Collections.Immutable;
using MesosOrleans.Wire;

namespace MesosOrleans.Protocol;

/// <summary>A volume that a CSI plugin mounts. <see cref="CsiVolumes"/> has the rules.</summary>
[GenerateSerializer, Immutable, Alias("mesos.Volume.Source.CSIVolume"), Message]
internal sealed record CsiVolume
{
    [Id(1)]
    public required string PluginName { get; init; }

    [Id(2)]
    public CsiProvisioning? StaticProvisioning { get; init; }

    /// <summary>As grants, claims and people name it: <c>PLUGIN/VOLUME</c>.</summary>
    internal string Name => $"{PluginName}/{StaticProvisioning?.VolumeId}";

    internal CsiAccess Access => StaticProvisioning?.VolumeCapability.AccessMode.Mode ?? CsiAccess.Unknown;
}

[GenerateSerializer, Immutable, Alias("mesos.Volume.Source.CSIVolume.StaticProvisioning"), Message]
internal sealed record CsiProvisioning
{
    [Id(1)]
    public required string VolumeId { get; init; }

    [Id(2)]
    public required CsiCapability VolumeCapability { get; init; }

    [Id(3), Wire(IsMap = true)]
    public ImmutableArray<CsiSecret> NodeStageSecrets { get; init; } = [];

    [Id(4), Wire(IsMap = true)]
    public ImmutableArray<CsiSecret> NodePublishSecrets { get; init; } = [];

    [Id(5), Wire(IsMap = true)]
    public ImmutableArray<CsiContextEntry> VolumeContext { get; init; } = [];
}

[GenerateSerializer, Immutable, Alias("mesos.Volume.Source.CSIVolume.VolumeCapability"), Message]
internal sealed record CsiCapability
{
    [Id(1)]
    public UnsupportedMessage? Block { get; init; }

    [Id(2)]
    public CsiMount? Mount { get; init; }

    [Id(3)]
    public required CsiAccessMode AccessMode { get; init; }
}

[GenerateSerializer, Immutable, Alias("mesos.Volume.Source.CSIVolume.MountVolume"), Message]
internal sealed record CsiMount
{
    [Id(1)]
    public string? FsType { get; init; }

    /// <summary>These may hold passwords, so nothing logs them.</summary>
    [Id(2)]
    public ImmutableArray<string> MountFlags { get; init; } = [];
}

[GenerateSerializer, Immutable, Alias("mesos.Volume.Source.CSIVolume.AccessMode"), Message]
internal sealed record CsiAccessMode([property: Id(1)] CsiAccess Mode);

[GenerateSerializer, Immutable, Alias("mesos.Volume.Source.CSIVolume.SecretsEntry"), Message]
internal sealed record CsiSecret([property: Id(1)] string Key, [property: Id(2)] Secret Value);

[GenerateSerializer, Immutable, Alias("mesos.Volume.Source.CSIVolume.ContextEntry"), Message]
internal sealed record CsiContextEntry([property: Id(1)] string Key, [property: Id(2)] string Value);

/// <summary>Mesos and CSI give these the same numbers.</summary>
[WireEnum]
internal enum CsiAccess
{
    Unknown = 0,
    SingleNodeWriter = 1,
    SingleNodeReaderOnly = 2,
    MultiNodeReaderOnly = 3,
    MultiNodeSingleWriter = 4,
    MultiNodeMultiWriter = 5,
}
