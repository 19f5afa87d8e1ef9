namespace MesosOrleans.FileTrees;

internal enum TarKind { File, Directory, HardLink, SymbolicLink, Pipe, CharacterDevice, BlockDevice, Unknown }

/// <summary>One entry of a tar archive, with its extended headers applied.</summary>
internal sealed class TarMember(TarHeader header, PaxRecords pax, RawName? longName, RawName? longLinkTarget, Stream archive)
{
    public RawName Name { get; } = pax.Name("GNU.sparse.name") ?? pax.Name("path") ?? longName ?? header.Name;

    public RawName LinkTarget => pax.Name("linkpath") ?? longLinkTarget ?? header.LinkTarget;

    public TarKind Kind => header.Type switch
    {
        '5' or 'D' => TarKind.Directory,
        '0' or '\0' or '7' when Name.Bytes.EndsWith('/') => TarKind.Directory,
        '0' or '\0' or '7' or 'S' => TarKind.File,
        '1' => TarKind.HardLink,
        '2' => TarKind.SymbolicLink,
        '3' => TarKind.CharacterDevice,
        '4' => TarKind.BlockDevice,
        '6' => TarKind.Pipe,
        _ => TarKind.Unknown,
    };

    public UnixFileMode Mode => header.Mode;

    public FileTime Modified => pax.Modified ?? header.Modified;

    public uint Uid => (uint)(pax.Number("uid") ?? header.Uid);

    public uint Gid => (uint)(pax.Number("gid") ?? header.Gid);

    public ulong Device => header.Device;

    public IReadOnlyDictionary<RawName, byte[]> Attributes => pax.Attributes;

    /// <summary>A directory of an incremental archive (type D) has data too, which lists its files.</summary>
    public long StoredBytes => Kind is TarKind.File or TarKind.Unknown || header.Type == 'D' ? pax.Number("size") ?? header.Size : 0;

    public bool IsRead { get; private set; }

    /// <summary>The file must be seekable, because a sparse member leaves holes.</summary>
    public void CopyTo(Stream file)
    {
        IsRead = true;
        if (!SparseFile.TryCopy(header, pax, StoredBytes, archive, file)) archive.CopyExactly(file, StoredBytes);
    }
}
