using System.Collections.Immutable;
using System.Runtime.InteropServices;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>A user of the operating system.</summary>
/// <param name="Name">The login name.</param>
/// <param name="UserId">The number.</param>
/// <param name="GroupId">The number of its first group.</param>
/// <param name="Groups">All groups that it is in.</param>
internal sealed record UserAccount(string Name, uint UserId, uint GroupId, ImmutableArray<uint> Groups)
{
    public string Home { get; init; } = "/";

    /// <summary>Set for the user of a team.</summary>
    public Linux.TeamIds? Team { get; init; }

    /// <summary>Whether its process has the team's user namespace, where files may belong to any of the team's IDs.</summary>
    public bool KeepsOwners { get; init; }

    /// <summary>Whether a directory is in the hands of such a process already, and must not be given to this user.</summary>
    public bool MayKeep(string directory) => KeepsOwners && FileTrees.FileStatusStore.Behind(directory)?.UserId is { } owner
        && Team!.Owns(owner) && !FileTrees.OwnerTransfer.NeedsWalk(directory, owner);
}

/// <summary>Looks users up where the system does (files, directory services), and gives files to them.</summary>
internal static unsafe partial class UserAccountClient
{
    private const int NameBytes = 16 * 1024;

    private const int GroupsFew = 64;

    /// <summary>Null if there is no such user.</summary>
    public static UserAccount? Find(string name)
    {
        // The C library ends a name there, and would find a user whom the masters have not authorized.
        if (name.Contains('\0', StringComparison.Ordinal)) return null;

        var buffer = new byte[NameBytes];
        fixed (byte* names = buffer)
        {
            var error = Lookup(name, out var entry, names, NameBytes, out var found);
            if (error != 0 || found == 0) return null;
            return new UserAccount(name, entry.UserId, entry.GroupId, GroupsOf(name, entry.GroupId))
            {
                Home = Marshal.PtrToStringUTF8(entry.Home) is { Length: > 0 } home ? home : "/",
            };
        }
    }

    private static ImmutableArray<uint> GroupsOf(string name, uint first)
    {
        for (var size = GroupsFew; ;)
        {
            var groups = new uint[size];
            fixed (uint* start = groups)
            {
                if (GroupList(name, first, start, ref size) >= 0) return [.. groups.AsSpan(0, size)];
            }

            // The system says how many there are, or leaves it to us to ask for more.
            size = Math.Max(size, 2 * groups.Length);
        }
    }

    /// <summary>Makes the user the owner of a file or directory; of a link itself, not of what it leads to.</summary>
    /// <exception cref="IOException">The system refuses.</exception>
    public static void Give(string path, UserAccount account)
    {
        if (Own(path, account.UserId, account.GroupId) != 0)
        {
            throw new IOException($"{path} cannot be given to the user '{account.Name}': {Marshal.GetLastPInvokeErrorMessage()}");
        }
    }

    [LibraryImport("libc", EntryPoint = "getpwnam_r", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Lookup(string name, out Entry entry, byte* buffer, nint length, out nint found);

    [LibraryImport("libc", EntryPoint = "getgrouplist", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GroupList(string name, uint first, uint* groups, ref int count);

    [LibraryImport("libc", EntryPoint = "lchown", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial int Own(string path, uint user, uint group);

    // struct passwd of Linux.
    [StructLayout(LayoutKind.Sequential)]
    private readonly struct Entry
    {
        public readonly nint Name;
        public readonly nint Password;
        public readonly uint UserId;
        public readonly uint GroupId;
        public readonly nint Comment;
        public readonly nint Home;
        public readonly nint Shell;
    }
}
