using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.FileTrees;

/// <summary>A file's modification time, laid out as Linux's <c>timespec</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FileTime(long Seconds, long Nanoseconds = 0);

/// <summary>A file name as Linux stores it. System.IO cannot name a file whose name is not valid UTF-8.</summary>
/// <param name="Bytes">One character for each byte.</param>
internal readonly record struct RawName(string Bytes)
{
    /// <summary>Whether it is valid UTF-8.</summary>
    public bool IsText => System.Text.Unicode.Utf8.IsValid(Encoding.Latin1.GetBytes(Bytes));

    public static RawName Of(ReadOnlySpan<byte> bytes) => new(Encoding.Latin1.GetString(bytes));

    public static RawName Of(string text) => Of(Encoding.UTF8.GetBytes(text));

    /// <exception cref="IOException">It has a NUL, at which the kernel would end it, so that it means another name.</exception>
    public byte[] ToCString() => Bytes.Contains('\0', StringComparison.Ordinal)
        ? throw new IOException($"the name '{this}' has a NUL character")
        : Encoding.Latin1.GetBytes(Bytes + '\0');

    /// <summary>The name for messages, without control characters.</summary>
    public override string ToString() =>
        string.Concat(Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(Bytes)).Select(c => char.IsControl(c) ? '?' : c));
}

/// <summary>
/// An open directory. Each method acts on one name in it and never follows a symbolic link, so a caller stays inside a tree even if
/// somebody else changes that tree. A failed system call throws <see cref="IOException"/>.
/// </summary>
internal sealed unsafe partial class DirectoryHandle : IDisposable
{
    private const int CurrentDirectory = -100, AtNoFollow = 0x100, Exclusive = 0x80, PathOnly = 0x200000;
    private const int NotFound = 2, Exists = 17, NotDirectory = 20, IsDirectory = 21, IsLink = 40;
    private const int OwnerReadWrite = 0x180, AllPermissions = 0x1FF;
    private const int AtRemoveDirectory = 0x200, NotEmpty = 39, OwnerAll = 0x1C0, PathMax = 4096;
    private const int DirentNameOffset = 19;

    private readonly SafeFileHandle _handle;

    private DirectoryHandle(SafeFileHandle handle) => _handle = handle;

    private int Descriptor => (int)_handle.DangerousGetHandle();

    /// <summary>A path that leads to this very directory for as long as it is open.</summary>
    public string ProcPath => $"/proc/self/fd/{Descriptor}";

    // O_DIRECTORY is the bit below O_NOFOLLOW on both x64 and ARM.
    private static int OnlyDirectory => Native.NoFollow >> 1;

    /// <summary>Opens a path that the caller trusts, which may lead through links.</summary>
    public static DirectoryHandle Open(string path, int flags = 0)
    {
        var name = RawName.Of(path);
        return new(Own(openat(CurrentDirectory, name.ToCString(), flags | OnlyDirectory | Native.CloseOnExec, 0), name));
    }

    /// <summary>Returns null if the name is missing or is not a directory.</summary>
    public DirectoryHandle? OpenDirectory(RawName name)
    {
        var opened = OpenAt(name, OnlyDirectory);
        return opened < 0 && Marshal.GetLastPInvokeError() is NotFound or NotDirectory or IsLink ? null : new(Own(opened, name));
    }

    public bool Contains(RawName name)
    {
        var opened = OpenAt(name, PathOnly);
        if (opened >= 0) Own(opened, name).Dispose();
        return opened >= 0;
    }

    /// <summary>Returns null if the name is missing.</summary>
    public FileStatus? StatusOf(RawName name)
    {
        var status = FileStatusStore.Of(Descriptor, name);
        Check(status is null ? -1 : 0, name, NotFound);
        return status;
    }

    /// <summary>Holds a file of any kind without opening its content. Returns null if the name is missing.</summary>
    public SafeFileHandle? OpenPath(RawName name)
    {
        var opened = OpenAt(name, PathOnly);
        return opened < 0 && Marshal.GetLastPInvokeError() == NotFound ? null : Own(opened, name);
    }

    public SafeFileHandle OpenFile(RawName name)
    {
        var descriptor = OpenAt(name, Native.NonBlocking);
        var file = Own(descriptor, name);
        Descriptors.SetBlocking(descriptor);
        return file;
    }

    public SafeFileHandle CreateFile(RawName name) => Own(OpenAt(name, Native.WriteOnly | Native.Create | Exclusive), name);

    /// <summary>Returns false if the name is taken.</summary>
    public bool TryCreateDirectory(RawName name) => Check(mkdirat(Descriptor, name.ToCString(), AllPermissions), name, Exists);

    public void CreatePipe(RawName name) => Check(mkfifoat(Descriptor, name.ToCString(), OwnerReadWrite), name);

    public void CreateLink(RawName name, RawName target) => Check(symlinkat(target.ToCString(), Descriptor, name.ToCString()), name);

    /// <summary>Returns false if the existing file is missing.</summary>
    public bool TryCreateHardLink(RawName name, DirectoryHandle from, RawName existing) =>
        Check(linkat(from.Descriptor, existing.ToCString(), Descriptor, name.ToCString(), 0), name, NotFound);

    public void MoveHere(string path, RawName name) =>
        Check(renameat(CurrentDirectory, RawName.Of(path).ToCString(), Descriptor, name.ToCString()), name);

    /// <summary>Frees the name. Returns false if it is a directory, which stays.</summary>
    public bool TryUnlink(RawName name)
    {
        var result = unlinkat(Descriptor, name.ToCString(), 0);
        return Marshal.GetLastPInvokeError() == NotFound || Check(result, name, IsDirectory);
    }

    public void MoveHere(DirectoryHandle from, RawName existing, RawName name) =>
        Check(renameat(from.Descriptor, existing.ToCString(), Descriptor, name.ToCString()), existing);

    /// <summary>Returns false if the directory is not empty.</summary>
    public bool TryRemoveDirectory(RawName name) => Check(unlinkat(Descriptor, name.ToCString(), AtRemoveDirectory), name, NotEmpty);

    /// <summary>Returns null if the name is not a symbolic link.</summary>
    public string? ReadLink(RawName name) =>
        ReadRawLink(name) is { } target ? Encoding.UTF8.GetString(Encoding.Latin1.GetBytes(target.Bytes)) : null;

    public RawName? ReadRawLink(RawName name)
    {
        Span<byte> target = stackalloc byte[PathMax];
        var length = (int)readlinkat(Descriptor, name.ToCString(), target, target.Length);
        return length < 0 ? null : RawName.Of(target[..length]);
    }

    /// <summary>Does nothing if the system refuses.</summary>
    public void GrantOwnerAccess(RawName name) => _ = fchmodat(Descriptor, name.ToCString(), OwnerAll, AtNoFollow);

    /// <summary>Makes the directory's entries survive a power loss.</summary>
    public void Flush() => Check(Native.fsync(Descriptor), RawName.Of("."));

    public void SetMode(UnixFileMode mode) => File.SetUnixFileMode(_handle, mode);

    public void SetTime(RawName name, FileTime time)
    {
        var accessedAndModified = stackalloc FileTime[] { time, time };
        Check(utimensat(Descriptor, name.ToCString(), accessedAndModified, AtNoFollow), name);
    }

    public void SetOwner(RawName name, uint user, uint group) =>
        Check(fchownat(Descriptor, name.ToCString(), user, group, AtNoFollow), name);

    /// <summary>This follows a link, so it is only for a tree that nobody else can change.</summary>
    public void SetMode(RawName name, UnixFileMode mode) => Check(fchmodat(Descriptor, name.ToCString(), (int)mode, 0), name);

    public void CreateDevice(RawName name, bool isBlock, ulong device) =>
        Check(mknodat(Descriptor, name.ToCString(), isBlock ? 0x6000 : 0x2000, device), name);

    /// <summary>Returns false if the file system or this kind of file cannot have the extended attribute.</summary>
    public bool TrySetAttribute(RawName name, RawName key, ReadOnlySpan<byte> value)
    {
        const int NotPermitted = 1, NotSupported = 95;
        var result = lsetxattr(new RawName($"{ProcPath}/{name.Bytes}").ToCString(), key.ToCString(), value, value.Length, 0);
        return Marshal.GetLastPInvokeError() != NotPermitted && Check(result, name, NotSupported);
    }

    public List<RawName> List()
    {
        var path = RawName.Of(ProcPath);
        nint stream;
        fixed (byte* text = path.ToCString()) stream = Native.opendir(text);
        Check(stream == 0 ? -1 : 0, path);
        var names = new List<RawName>();
        for (byte* entry; (entry = Native.readdir(stream)) != null;)
        {
            var name = RawName.Of(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(entry + DirentNameOffset));
            if (name.Bytes is not ("." or "..")) names.Add(name);
        }

        Native.closedir(stream);
        return names;
    }

    public void Dispose() => _handle.Dispose();

    private int OpenAt(RawName name, int flags) =>
        openat(Descriptor, name.ToCString(), flags | Native.NoFollow | Native.CloseOnExec, OwnerReadWrite);

    private static SafeFileHandle Own(int descriptor, RawName name)
    {
        Check(descriptor, name);
        return new SafeFileHandle(descriptor, ownsHandle: true);
    }

    private static bool Check(int result, RawName name, int expectedError = 0)
    {
        var error = Marshal.GetLastPInvokeError();
        if (result < 0 && error != expectedError) throw new IOException($"'{name}': {Marshal.GetPInvokeErrorMessage(error)}", error);
        return result >= 0;
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int openat(int directory, ReadOnlySpan<byte> name, int flags, int mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int mkdirat(int directory, ReadOnlySpan<byte> name, int mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int mkfifoat(int directory, ReadOnlySpan<byte> name, int mode);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int symlinkat(ReadOnlySpan<byte> target, int directory, ReadOnlySpan<byte> name);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int linkat(int from, ReadOnlySpan<byte> existing, int directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int renameat(int from, ReadOnlySpan<byte> existing, int directory, ReadOnlySpan<byte> name);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int unlinkat(int directory, ReadOnlySpan<byte> name, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int utimensat(int directory, ReadOnlySpan<byte> name, FileTime* times, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchownat(int directory, ReadOnlySpan<byte> name, uint user, uint group, int flags);

    [LibraryImport("libc")]
    private static partial nint readlinkat(int directory, ReadOnlySpan<byte> name, Span<byte> target, nint size);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int mknodat(int directory, ReadOnlySpan<byte> name, int mode, ulong device);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int lsetxattr(ReadOnlySpan<byte> path, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value, nint size, int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fchmodat(int directory, ReadOnlySpan<byte> name, int mode, int flags);
}
