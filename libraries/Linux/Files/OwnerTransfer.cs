using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;
using static MesosOrleans.FileTrees.AttributeCalls;

namespace MesosOrleans.FileTrees;

/// <summary>
/// Gives a directory to a new owner, together with the files below it that its former owner has.
/// <para>The walk follows no link and enters no mount. It leaves out devices, and files that also have a name outside the tree. Each file
/// is checked and changed through one descriptor, so nobody can swap it in between. The kernel clears the set-ID bits and capabilities of
/// a program that changes its owner.</para>
/// <para>The top directory changes last, and has a note of its next owner until then. So the call after a crash completes the transfer,
/// even if that call is for the former owner.</para>
/// </summary>
internal sealed partial class OwnerTransfer
{
    public const uint SameGroup = uint.MaxValue;

    /// <summary>Only the machine's root can write this namespace. A file system without it gets no note.</summary>
    public const string NextOwnerAttribute = "trusted.mesos.next_owner";

    private const int EmptyPath = 0x1000, NoteBytes = 2 * sizeof(uint);

    private readonly FileStatus _top;
    private readonly uint _user;
    private readonly uint _group;
    private readonly bool _takesRoots;
    private readonly uint? _takenRange;

    // A new name changes a file's time, so one name that moves ahead of the walk does not count twice.
    private readonly Dictionary<(FileLocation File, long Changed), int> _namesSeen = [];

    private OwnerTransfer(FileStatus top, uint user, uint group, bool takesRoots, uint? takenRange)
    {
        _takenRange = takenRange;
        _top = top;
        _user = user;
        _group = group;
        _takesRoots = takesRoots;
    }

    /// <summary>Whether <see cref="Give"/> would walk the tree, which can take long.</summary>
    public static bool NeedsWalk(string directory, uint user) =>
        FileStatusStore.Behind(directory)?.UserId != user || ReadNote(directory) is not null;

    /// <param name="directory">A path that the caller trusts.</param>
    /// <param name="user">The new owner.</param>
    /// <param name="group">Replaces the top directory's group, also in the files that change their owner.</param>
    /// <param name="takesRoots">Root's files follow too, even if the user has the top directory already.</param>
    /// <param name="takenRange">The first ID of a team's range, whose files follow in the same way.</param>
    /// <exception cref="IOException">The system refuses. A later call continues.</exception>
    public static void Give(string directory, uint user, uint group, bool takesRoots = false, uint? takenRange = null)
    {
        using var top = DirectoryHandle.Open(directory);
        if (ReadNote(top.ProcPath) is [var notedUser, var notedGroup])
            Transfer(top, notedUser, notedGroup, takesRoots: false, takenRange: null);

        Transfer(top, user, group, takesRoots, takenRange);
    }

    private static uint[]? ReadNote(string directory)
    {
        var note = new uint[2];
        return getxattr(directory, NextOwnerAttribute, MemoryMarshal.AsBytes(note.AsSpan()), NoteBytes) == NoteBytes ? note : null;
    }

    private static void Transfer(DirectoryHandle top, uint user, uint group, bool takesRoots, uint? takenRange)
    {
        var status = FileStatusStore.Behind(top.ProcPath) ?? throw Failure(RawName.Of("."));
        if (status.UserId != user || takesRoots || takenRange is not null)
        {
            _ = setxattr(top.ProcPath, NextOwnerAttribute, MemoryMarshal.AsBytes<uint>([user, group]), NoteBytes, 0);
            new OwnerTransfer(status, user, group, takesRoots, takenRange).GiveContent(top);
        }

        top.SetOwner(RawName.Of("."), user, group);
        _ = removexattr(top.ProcPath, NextOwnerAttribute);
    }

    private static IOException Failure(RawName name) => new($"'{name}': {Marshal.GetLastPInvokeErrorMessage()}");

    private void GiveContent(DirectoryHandle directory)
    {
        if (!RuntimeHelpers.TryEnsureSufficientExecutionStack()) throw new IOException("its directories are nested too deeply");

        foreach (var name in directory.List())
        {
            using var file = directory.OpenPath(name);
            if (file is not null) GiveEntry(file, name);
        }
    }

    private void GiveEntry(SafeFileHandle file, RawName name)
    {
        var status = FileStatusStore.Of(file) ?? throw Failure(name);
        if (IsMount(status) || status.Kind is FileKind.BlockDevice or FileKind.CharacterDevice) return;

        if (status.Kind == FileKind.Directory)
        {
            using var child = DirectoryHandle.Open(FileNative.PathOf(file));
            GiveContent(child);
        }

        var isRoots = _takesRoots && status.UserId == 0;
        var follows = status.UserId != _user && (isRoots || status.UserId == _top.UserId || IsInTakenRange(status.UserId));
        var hasTakenGroup = status.UserId == _user && status.GroupId != _group && IsInTakenRange(status.GroupId);
        if (!(follows || hasTakenGroup) || !IsLastName(status)) return;

        var groupFollows = status.GroupId == _top.GroupId || (isRoots && status.GroupId == 0) || IsInTakenRange(status.GroupId);
        var group = groupFollows ? _group : SameGroup;
        if (fchownat(file, "", _user, group, EmptyPath) != 0) throw Failure(name);
    }

    private bool IsInTakenRange(uint id) => _takenRange is { } first && Linux.TeamIds.IsInRange(id, first);

    // Linux before 5.8 does not mark the root of a mount.
    private bool IsMount(FileStatus status) =>
        status.IsMountRoot || (status.Kind == FileKind.Directory && status.Location.Device != _top.Location.Device);

    /// <summary>Counts this name, and returns whether the walk has now met all names of the file.</summary>
    private bool IsLastName(FileStatus status)
    {
        if (status.Kind == FileKind.Directory || status.Links <= 1) return true;

        var key = (status.Location, status.ChangedNanoseconds);
        var seen = _namesSeen.GetValueOrDefault(key) + 1;
        _namesSeen[key] = seen;
        return seen == status.Links;
    }

    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int fchownat(SafeFileHandle file, string name, uint user, uint group, int flags);
}
