using System.Globalization;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Linux;
using Microsoft.Win32.SafeHandles;
using static MesosOrleans.FileTrees.AttributeCalls;

namespace MesosOrleans.FileTrees;

/// <summary>
/// Keeps the owners that a tree has in a team's user namespace, while a task outside has all its files.
/// <para>A file gets a note only if its owner differs from its directory's, or it has set-ID bits. So a file that is made meanwhile
/// follows its directory. The top's note is written and removed last, so the call after a crash does all again. Backups and moves keep
/// the notes. The team can write them too, so they name only its own IDs, and count only for its own files.</para>
/// </summary>
internal static partial class OwnerNotes
{
    private const string Attribute = "user.mesos.owner";
    private const int EmptyPath = 0x1000, NoteBytesMax = 32, NotSupported = 95;
    private const UnixFileMode SetIdBits = UnixFileMode.SetUser | UnixFileMode.SetGroup;

    public static bool AreIn(string directory) => Read(directory) is not null;

    /// <summary>Does nothing if the notes are complete already, because a transfer may have begun since.</summary>
    /// <exception cref="IOException">The system refuses.</exception>
    public static void Take(string directory, TeamIds ids)
    {
        using var top = DirectoryHandle.Open(directory);
        if (AreIn(top.ProcPath) || FileStatusStore.Behind(top.ProcPath) is not { } status) return;

        Walk(top, OwnerOf(status, ids), (file, found, ofDirectory) =>
        {
            var owner = OwnerOf(found, ids);
            if (found.Kind is not (FileKind.File or FileKind.Directory) || !ids.Owns(found.UserId)) return ofDirectory;

            if (owner == ofDirectory) _ = removexattr(FileNative.PathOf(file), Attribute);
            else Write(FileNative.PathOf(file), owner);
            return owner;
        });
        Write(top.ProcPath, OwnerOf(status, ids));
    }

    /// <exception cref="IOException">The system refuses. A later call continues.</exception>
    public static void Apply(string directory, TeamIds ids)
    {
        using var top = DirectoryHandle.Open(directory);
        if (Read(top.ProcPath) is not { } ofTop) return;

        Walk(top, ofTop with { SetIds = 0 }, (file, found, ofDirectory) =>
        {
            var owner = Read(FileNative.PathOf(file)) ?? ofDirectory;
            var (user, group) = Outside(owner, ids);

            // A change of owner clears the set-ID bits, even if the owner stays.
            var changes = ids.Owns(found.UserId) && (found.UserId, found.GroupId) != (user, group);
            if (changes && fchownat(file, "", user, group, EmptyPath) != 0) throw Failure();

            var hadSetIds = owner.SetIds != 0 && found.Kind == FileKind.File && ids.Owns(found.UserId);
            if (hadSetIds) File.SetUnixFileMode(FileNative.PathOf(file), found.Mode | owner.SetIds);
            return owner with { SetIds = 0 };
        });
        var (topUser, topGroup) = Outside(ofTop, ids);
        top.SetOwner(RawName.Of("."), topUser, topGroup);
        _ = removexattr(top.ProcPath, Attribute);
    }

    /// <summary>Follows no link and enters no mount. The visit of a directory returns the owner that its content starts from.</summary>
    private static void Walk(DirectoryHandle directory, Owner ofDirectory, Func<SafeFileHandle, FileStatus, Owner, Owner> visit)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack()) throw new IOException("its directories are nested too deeply");

        foreach (var name in directory.List())
        {
            using var file = directory.OpenPath(name);
            if (file is null || FileStatusStore.Of(file) is not { IsMountRoot: false } status) continue;

            var owner = visit(file, status, ofDirectory);
            if (status.Kind != FileKind.Directory) continue;

            using var child = DirectoryHandle.Open(FileNative.PathOf(file));
            Walk(child, owner, visit);
        }
    }

    private static Owner OwnerOf(FileStatus status, TeamIds ids)
    {
        return new(Inside(status.UserId), Inside(status.GroupId), status.Kind == FileKind.File ? status.Mode & SetIdBits : 0);

        uint Inside(uint id) => TeamIds.IsInRange(id, ids.FirstId) ? id - ids.FirstId : 0;
    }

    private static (uint User, uint Group) Outside(Owner owner, TeamIds ids) =>
        (ids.OutsideUser(owner.User) ?? ids.UserId, ids.OutsideGroup(owner.Group) ?? ids.GroupId);

    private static Owner? Read(string path)
    {
        Span<byte> note = stackalloc byte[NoteBytesMax];
        var length = (int)Math.Max(0, getxattr(path, Attribute, note, note.Length));
        return Encoding.ASCII.GetString(note[..length]).Split(':') is [var first, var second, var third]
            && uint.TryParse(first, CultureInfo.InvariantCulture, out var user)
            && uint.TryParse(second, CultureInfo.InvariantCulture, out var group)
            && int.TryParse(third, CultureInfo.InvariantCulture, out var bits)
            ? new(user, group, (UnixFileMode)bits & SetIdBits)
            : null;
    }

    private static void Write(string path, Owner owner)
    {
        var note = Encoding.ASCII.GetBytes($"{owner.User}:{owner.Group}:{(int)owner.SetIds}");
        if (setxattr(path, Attribute, note, note.Length, 0) != 0 && Marshal.GetLastPInvokeError() != NotSupported) throw Failure();
    }

    private static IOException Failure() => new($"its owners cannot be kept: {Marshal.GetLastPInvokeErrorMessage()}");

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int fchownat(SafeFileHandle file, string name, uint user, uint group, int flags);

    /// <summary>By the IDs inside the namespace.</summary>
    private readonly record struct Owner(uint User, uint Group, UnixFileMode SetIds);
}
