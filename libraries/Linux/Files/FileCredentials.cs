using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.FileTrees;

/// <summary>A user's rights to files. Root borrows them, so that the kernel decides what that user may open or create.</summary>
/// <param name="UserId">The user. Root needs no borrowing.</param>
/// <param name="GroupId">The primary group.</param>
/// <param name="Groups">The supplementary groups.</param>
internal sealed unsafe partial record FileCredentials(uint UserId, uint GroupId, uint[] Groups)
{
    public static FileCredentials Root { get; } = new(0, 0, []);

    public bool IsRoot => UserId == 0;

    /// <summary>Runs the work with these rights. Other threads keep theirs, so the work must stay on this thread.</summary>
    /// <exception cref="IOException">This process may not take another user's rights.</exception>
    public T Run<T>(Func<T> work)
    {
        if (IsRoot) return work();

        var ownGroups = GroupsOfThread();
        SetGroupsOfThread(Groups);
        var ownGroup = setfsgid(GroupId);
        var ownUser = setfsuid(UserId);
        try
        {
            // The call reports no error, and returns the ID that was in force.
            if (setfsuid(UserId) != UserId) throw new IOException("cannot take the rights of user " + UserId);
            return work();
        }
        finally
        {
            _ = setfsuid(ownUser);
            _ = setfsgid(ownGroup);
            SetGroupsOfThread(ownGroups);
        }
    }

    private static uint[] GroupsOfThread()
    {
        var groups = new uint[Descriptors.Checked(getgroups(0, null), "cannot read the groups")];
        fixed (uint* start = groups) Descriptors.Checked(getgroups(groups.Length, start), "cannot read the groups");
        return groups;
    }

    // The C library's setgroups would change every thread.
    private static void SetGroupsOfThread(uint[] groups)
    {
        var number = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 116,
            Architecture.Arm64 or Architecture.RiscV64 or Architecture.LoongArch64 => 159,
            _ => throw new IOException("volumes of a user other than root need an x86-64 or a 64-bit Arm machine"),
        };
        fixed (uint* start = groups) Descriptors.Checked((int)syscall(number, groups.Length, start), "cannot set the groups");
    }

    [LibraryImport("libc")]
    private static partial uint setfsuid(uint user);

    [LibraryImport("libc")]
    private static partial uint setfsgid(uint group);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int getgroups(int size, uint* groups);

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint count, uint* groups);
}
