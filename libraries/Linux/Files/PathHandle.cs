using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Launcher;

namespace MesosOrleans.FileTrees;

/// <summary>What <see cref="PathHandle.Resolve"/> does about a name that does not exist.</summary>
internal enum MissingPath
{
    Fail,
    CreateDirectory,

    /// <summary>The last name becomes an empty file, and those before it directories.</summary>
    CreateFile,
}

/// <summary>
/// A file or directory that is held by a descriptor, so that no rename or link can put another in its place between a check and a
/// mount. A failed system call throws an <see cref="IOException"/> whose <c>HResult</c> is the error number.
/// </summary>
internal sealed partial class PathHandle : IDisposable
{
    public const int NotFound = 2, Denied = 13;

    private const int Exists = 17, NotDirectory = 20, TooManyLinks = 40;
    private const int LinksMax = 40, PathMax = 4096;
    private const int DirectoryMode = 0b111_101_101, RegularFileMode = 0b110_100_100;
    private const int Exclusive = 0x80;

    private PathHandle(int descriptor, bool isDirectory)
    {
        Descriptor = descriptor;
        IsDirectory = isDirectory;
    }

    public int Descriptor { get; }

    public bool IsDirectory { get; }

    /// <summary>A path that leads to this very file for as long as it is open.</summary>
    public string ProcPath => "/proc/self/fd/" + Descriptor;

    /// <summary>Where the file is now, without links.</summary>
    public string RealPath => ReadLink(Descriptors.CurrentDirectory, ProcPath) ?? throw Failure(ProcPath);

    // O_DIRECTORY is the bit below O_NOFOLLOW on both x64 and ARM.
    private static int OnlyDirectory => Native.NoFollow >> 1;

    /// <summary>Opens a directory whose path the caller trusts.</summary>
    public static PathHandle OpenDirectory(string path)
    {
        var descriptor = Native.Open(path, Descriptors.PathOnly | OnlyDirectory);
        return descriptor >= 0 ? new(descriptor, isDirectory: true) : throw Failure(path);
    }

    /// <summary>
    /// Opens a path that a user has chosen, with the rights of this thread (<see cref="FileCredentials"/>). A relative one starts here.
    /// Links are read as text, because the kernel would let those in <c>/proc</c> jump past directories that the user may not enter.
    /// </summary>
    public PathHandle Resolve(string path, MissingPath missing = MissingPath.Fail)
    {
        var names = new Stack<string>();
        Push(names, path);
        var current = OpenDirectory(path.StartsWith('/') ? "/" : ProcPath);
        var links = 0;
        try
        {
            while (names.TryPop(out var name))
            {
                var isAbove = names.Count > 0 && missing == MissingPath.CreateFile;
                var next = current.Step(name, isAbove ? MissingPath.CreateDirectory : missing);
                if (!next.IsDirectory && ReadLink(next.Descriptor, "") is { } target)
                {
                    next.Dispose();
                    links++;
                    if (links > LinksMax) throw Failure(name, TooManyLinks);
                    Push(names, target);
                    if (!target.StartsWith('/')) continue;
                    next = OpenDirectory("/");
                }

                current.Dispose();
                current = next;
            }

            return current;
        }
        catch
        {
            current.Dispose();
            throw;
        }
    }

    /// <summary>Returns null if the path below this directory is no link, or cannot be read.</summary>
    public string? ReadLink(string relativePath) => ReadLink(Descriptor, relativePath);

    public void Dispose() => Native.close(Descriptor);

    private static void Push(Stack<string> names, string path)
    {
        if (path.Contains('\0', StringComparison.Ordinal)) throw new IOException("a path cannot have a NUL character");

        var parts = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
        for (var i = parts.Length - 1; i >= 0; i--) names.Push(parts[i]);
    }

    private PathHandle Step(string name, MissingPath missing)
    {
        if (TryOpen(name) is { } found) return found;
        if (Native.Errno == NotFound && missing != MissingPath.Fail)
        {
            Create(name, missing);
            if (TryOpen(name) is { } created) return created;
        }

        var error = Native.Errno;
        throw error == Denied
            ? new IOException("the task's user may not enter " + RealPath, error)
            : Failure(Path.Join(RealPath, name), error);
    }

    // Only a request for a directory triggers an automount.
    private PathHandle? TryOpen(string name)
    {
        var flags = Descriptors.PathOnly | Native.NoFollow | Native.CloseOnExec;
        var directory = openat(Descriptor, name, flags | OnlyDirectory, 0);
        if (directory >= 0) return new(directory, isDirectory: true);
        if (Native.Errno != NotDirectory) return null;

        var other = openat(Descriptor, name, flags, 0);
        return other >= 0 ? new(other, isDirectory: false) : null;
    }

    private void Create(string name, MissingPath kind)
    {
        var result = kind == MissingPath.CreateDirectory
            ? mkdirat(Descriptor, name, DirectoryMode)
            : openat(Descriptor, name, Native.WriteOnly | Native.Create | Exclusive | Native.CloseOnExec, RegularFileMode);
        var error = Native.Errno;
        if (result < 0 && error != Exists) throw Failure("the task's user cannot create " + Path.Join(RealPath, name), error);
        if (result >= 0 && kind == MissingPath.CreateFile) Native.close(result);
    }

    private static string? ReadLink(int directory, string path)
    {
        Span<byte> target = stackalloc byte[PathMax];
        var length = (int)readlinkat(directory, path, target, target.Length);
        return length < 0 ? null : Encoding.UTF8.GetString(target[..length]);
    }

    private static IOException Failure(string subject) => Failure(subject, Native.Errno);

    private static IOException Failure(string subject, int error) => new(subject + ": " + Marshal.GetPInvokeErrorMessage(error), error);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int openat(int directory, string name, int flags, int mode);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int mkdirat(int directory, string name, int mode);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint readlinkat(int directory, string name, Span<byte> target, nint size);
}
