using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Wire;

/// <summary>The wire form of <see cref="DiskInfo"/> (mesos.Resource.DiskInfo).</summary>
[Message]
internal sealed record DiskMessage(
    [property: Id(1)] Persistence? Persistence, [property: Id(2)] Volume? Volume, [property: Id(3)] DiskSourceMessage? Source)
{
    public static DiskMessage Of(DiskInfo disk) => new(disk.Persistence, disk.Volume, disk.Source switch
    {
        null => null,
        { Type: DiskSourceType.Mount } mount => new(mount.Type) { Mount = new(mount.Root) },
        var path => new(path.Type) { Path = new(path.Root) },
    });

    public DiskInfo ToDisk() => new()
    {
        Persistence = Persistence is { Principal: "" } ? new(Persistence.Id) : Persistence,
        Volume = Volume,
        Source = Source switch
        {
            null => null,
            not { Id: null or "", Metadata: null, Profile: null or "", Vendor: null or "" } => throw new MessageException(
                "'disk.source' has 'id', 'metadata', 'profile' or 'vendor', but resource providers are not supported: use it as offered"),
            { Type: DiskSourceType.Path, Path.Root: { Length: > 0 } root, Mount: null } => new(Source.Type, root),
            { Type: DiskSourceType.Mount, Mount.Root: { Length: > 0 } root, Path: null } => new(Source.Type, root),
            _ => throw new MessageException("'disk.source' must have the type PATH and 'path.root', or the type MOUNT and 'mount.root'"),
        },
    };
}

/// <summary>mesos.Resource.DiskInfo.Source.</summary>
[Message]
internal sealed record DiskSourceMessage([property: Id(1)] DiskSourceType Type)
{
    [Id(2)]
    public DiskRootMessage? Path { get; init; }

    [Id(3)]
    public DiskRootMessage? Mount { get; init; }

    [Id(4)]
    public string? Id { get; init; }

    [Id(5)]
    public UnsupportedMessage? Metadata { get; init; }

    [Id(6)]
    public string? Profile { get; init; }

    [Id(7)]
    public string? Vendor { get; init; }
}

[Message]
internal sealed record DiskRootMessage([property: Id(1)] string? Root);
