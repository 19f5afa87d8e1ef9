using System.Runtime.InteropServices;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>A user of this machine, as the owner of a file is known: by numbers.</summary>
internal sealed unsafe partial record FileOwner(uint Uid, uint Gid)
{
    private const int StructBytes = 256, Here = -100, Basics = 0x7ff, UidAt = 20, GidAt = 24, ModeAt = 28;
    private const int OwnersBit = 6, GroupsBit = 3;

    public bool IsRoot => Uid == 0;

    /// <exception cref="ContainerizerException">There is no such file.</exception>
    public static FileOwner Of(string path) => Status(path).Owner;

    /// <summary>
    /// The path without links, if this user could come there by himself: who has a directory mounted passes those above it, whatever their modes are.
    /// </summary>
    /// <param name="path">A full path.</param>
    /// <param name="home">What this user has already, such as a sandbox: above it nothing is looked at.</param>
    /// <param name="kind">What the path is, for messages.</param>
    /// <exception cref="ContainerizerException">He could not, or it is not there.</exception>
    public string Reach(string path, string home, string kind = "volume")
    {
        var (real, own) = (Real(path), Real(home));
        for (var above = Path.GetDirectoryName(real); above is not null && real != own && !(above + "/").StartsWith(own + "/", StringComparison.Ordinal); above = Path.GetDirectoryName(above))
        {
            if (!MayPass(above)) throw new ContainerizerException($"{kind} {path}: the task's user (uid {Uid}) may not enter {above}");
        }

        return real;
    }

    /// <summary>As <see cref="Reach"/>, but the directory's own mode counts too, because an overlay hides it.</summary>
    public string ReachImage(string path, string home) => Reach(path, home, "image") is var real && MayPass(real)
        ? real
        : throw new ContainerizerException($"image {path}: the task's user (uid {Uid}) may not enter it");

    /// <summary>True if the existing path is below the directory after all links are resolved.</summary>
    public static bool IsBelow(string path, string directory) => Real(path).StartsWith(Real(directory) + "/", StringComparison.Ordinal);

    private bool MayPass(string directory)
    {
        var (owner, mode) = Status(directory);
        return ((mode >> (owner.Uid == Uid ? OwnersBit : owner.Gid == Gid ? GroupsBit : 0)) & 1) != 0;
    }

    private static (FileOwner Owner, int Mode) Status(string path)
    {
        var status = stackalloc byte[StructBytes];
        return statx(Here, path, 0, Basics, status) == 0
            ? (new FileOwner(*(uint*)(status + UidAt), *(uint*)(status + GidAt)), *(ushort*)(status + ModeAt))
            : throw Bad(path);
    }

    private static string Real(string path)
    {
        var found = realpath(path, 0);
        if (found == 0) throw Bad(path);
        var real = Marshal.PtrToStringUTF8(found)!;
        NativeMemory.Free((void*)found);
        return real;
    }

    private static ContainerizerException Bad(string path) => new($"{path}: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, byte* status);

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial nint realpath(string path, nint buffer);
}
