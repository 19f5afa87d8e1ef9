using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.FileTrees;

/// <summary>
/// Asks the system what a file is, because .NET cannot tell a pipe from a file. Each method returns null if the call fails, and leaves the
/// reason in <see cref="Native.Errno"/>.
/// </summary>
internal static partial class FileStatusStore
{
    private const int EmptyPath = 0x1000, NoFollow = 0x100;
    private const uint InodeField = 0x100, BasicFields = 0x7FF, BirthTime = 0x800, AllFields = BasicFields | BirthTime;
    private const int KindMask = 0xF000, PermissionMask = 0xFFF;
    private const ulong BlockBytes = 512, MountRoot = 0x2000;

    private static ReadOnlySpan<byte> NoPath => "\0"u8;

    /// <summary>Of the path itself: a link is a link.</summary>
    public static FileStatus? Of(string path) => Read(Descriptors.CurrentDirectory, ToCString(path), NoFollow, AllFields);

    /// <summary>Of a path that need not be valid UTF-8. A link is a link.</summary>
    public static FileStatus? Of(RawName path) => Read(Descriptors.CurrentDirectory, path.ToCString(), NoFollow, AllFields);

    /// <summary>Of a name in an open directory. A link is a link.</summary>
    public static FileStatus? Of(int directory, RawName name) => Read(directory, name.ToCString(), NoFollow, AllFields);

    public static FileStatus? Of(SafeFileHandle handle) => Of((int)handle.DangerousGetHandle());

    public static FileStatus? Of(int descriptor) => Read(descriptor, NoPath, EmptyPath, AllFields);

    /// <summary>Of what the path leads to, through links.</summary>
    public static FileStatus? Behind(string path) => Read(Descriptors.CurrentDirectory, ToCString(path), 0, AllFields);

    /// <summary>Asks for the inode alone, so that a network file system need not refresh the other fields.</summary>
    public static FileLocation? LocationBehind(string path) => Read(Descriptors.CurrentDirectory, ToCString(path), 0, InodeField)?.Location;

    /// <summary>As <see cref="LocationBehind"/>, for an open file.</summary>
    public static FileLocation? LocationOf(int descriptor) => Read(descriptor, NoPath, EmptyPath, InodeField)?.Location;

    private static byte[] ToCString(string path) => Encoding.UTF8.GetBytes(path + "\0");

    private static FileStatus? Read(int directory, ReadOnlySpan<byte> path, int flags, uint fields)
    {
        if (statx(directory, path, flags, fields, out var raw) != 0) return null;

        return new FileStatus
        {
            Kind = KindOf(raw.Mode),
            Mode = (UnixFileMode)(raw.Mode & PermissionMask),
            Links = raw.Links,
            UserId = raw.UserId,
            GroupId = raw.GroupId,
            Size = raw.Size,
            AllocatedBytes = raw.Blocks * BlockBytes,
            ModifiedSeconds = raw.ModifiedSeconds,
            ModifiedNanoseconds = raw.ModifiedNanoseconds,
            BornNanoseconds = (raw.BornSeconds * 1_000_000_000) + raw.BornNanoseconds,
            ChangedNanoseconds = (raw.ChangedSeconds * 1_000_000_000) + raw.ChangedNanoseconds,
            IsMountRoot = (raw.Attributes & MountRoot) != 0,
            Location = new FileLocation(raw.Device, raw.Inode),
            Major = raw.Major,
            Minor = raw.Minor,
        };
    }

    private static FileKind KindOf(int mode) => (mode & KindMask) switch
    {
        0x8000 => FileKind.File,
        0x4000 => FileKind.Directory,
        0xA000 => FileKind.Link,
        0x2000 => FileKind.CharacterDevice,
        0x6000 => FileKind.BlockDevice,
        _ => FileKind.Other,
    };

    [LibraryImport("libc", SetLastError = true)]
    private static partial int statx(int directory, ReadOnlySpan<byte> path, int flags, uint mask, out Statx status);

    /// <summary><c>struct statx</c>, which is the same on every architecture.</summary>
    [StructLayout(LayoutKind.Explicit, Size = 256)]
    private readonly struct Statx
    {
        [FieldOffset(8)] public readonly ulong Attributes;
        [FieldOffset(16)] public readonly uint Links;
        [FieldOffset(20)] public readonly uint UserId;
        [FieldOffset(24)] public readonly uint GroupId;
        [FieldOffset(28)] public readonly ushort Mode;
        [FieldOffset(32)] public readonly long Inode;
        [FieldOffset(40)] public readonly long Size;
        [FieldOffset(48)] public readonly ulong Blocks;
        [FieldOffset(80)] public readonly long BornSeconds;
        [FieldOffset(88)] public readonly uint BornNanoseconds;
        [FieldOffset(96)] public readonly long ChangedSeconds;
        [FieldOffset(104)] public readonly uint ChangedNanoseconds;
        [FieldOffset(112)] public readonly long ModifiedSeconds;
        [FieldOffset(120)] public readonly uint ModifiedNanoseconds;
        [FieldOffset(128)] public readonly uint Major;
        [FieldOffset(132)] public readonly uint Minor;

        /// <summary>The major and the minor number of the device that holds the file.</summary>
        [FieldOffset(136)] public readonly ulong Device;
    }
}
