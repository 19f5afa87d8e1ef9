namespace MesosOrleans.FileTrees;

/// <summary>What something in the file system is.</summary>
internal enum FileKind
{
    File,
    Directory,
    Link,
    CharacterDevice,
    BlockDevice,

    /// <summary>A pipe or a socket.</summary>
    Other,
}

/// <summary>Names a file whatever its path is, for as long as it exists.</summary>
internal readonly record struct FileLocation(ulong Device, long Inode);

/// <summary>What the system knows of a file (statx(2)). It is a struct, so that a launcher can write logs without allocating.</summary>
internal readonly record struct FileStatus
{
    public FileKind Kind { get; init; }

    public UnixFileMode Mode { get; init; }

    /// <summary>How many names the file has.</summary>
    public uint Links { get; init; }

    public uint UserId { get; init; }

    public uint GroupId { get; init; }

    /// <summary>The length in bytes.</summary>
    public long Size { get; init; }

    /// <summary>The bytes of disk that the file takes, which a sparse file keeps below its length.</summary>
    public ulong AllocatedBytes { get; init; }

    /// <summary>Seconds since 1970.</summary>
    public long ModifiedSeconds { get; init; }

    /// <summary>Those beyond <see cref="ModifiedSeconds"/>.</summary>
    public uint ModifiedNanoseconds { get; init; }

    public FileTime ModifiedTime => new(ModifiedSeconds, ModifiedNanoseconds);

    /// <summary>Nanoseconds since 1970, or 0 on a file system that does not record it.</summary>
    public long BornNanoseconds { get; init; }

    /// <summary>When its content, owner, mode or names last changed, in nanoseconds since 1970.</summary>
    public long ChangedNanoseconds { get; init; }

    /// <summary>Always false before Linux 5.8.</summary>
    public bool IsMountRoot { get; init; }

    public FileLocation Location { get; init; }

    /// <summary>With <see cref="Minor"/>, the device that a device file stands for.</summary>
    public uint Major { get; init; }

    public uint Minor { get; init; }

    /// <summary>A file's owner can set times that .NET cannot hold, so the value is clamped.</summary>
    public DateTimeOffset Modified => DateTimeOffset.FromUnixTimeSeconds(
        Math.Clamp(ModifiedSeconds, DateTimeOffset.MinValue.ToUnixTimeSeconds(), DateTimeOffset.MaxValue.ToUnixTimeSeconds()));

    /// <summary>Survives a rename. The time of birth tells apart files that reuse an inode.</summary>
    public (long Inode, long Born) Identity => (Location.Inode, BornNanoseconds);
}
