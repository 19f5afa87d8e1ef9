using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>
/// Makes user namespaces. A process with threads cannot enter one, so a child is cloned into it and exits at once. The namespace is
/// mapped and opened through the zombie, so a crash leaves no process behind.
/// </summary>
internal static unsafe partial class UserNamespace
{
    private const int NewUserNamespace = 0x10000000, AnyKindOfChild = 0x40000000;
    private const uint Unchanged = uint.MaxValue;

    private static bool IsX64 => RuntimeInformation.ProcessArchitecture == Architecture.X64;

    /// <summary>Returns a descriptor of a new namespace, which only root may enter. The caller must be root.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    public static int Create(TeamIds ids) => Create(ids.UserMap, ids.GroupMap);

    /// <summary>The same for any maps, as those of a mount.</summary>
    public static int Create(List<IdExtent> users, List<IdExtent> groups) => Open(CloneZombie(), users, groups);

    /// <summary>The same for a namespace that the team's user may enter too.</summary>
    public static int CreateForUser(TeamIds ids)
    {
        // The creator's effective user owns a namespace. Some systems let only a creator with capabilities make one.
        var permitted = Capabilities.Permitted();
        Descriptors.Checked(Native.setresuid(Unchanged, ids.UserId, Unchanged), "cannot become the team's user");
        int child;
        try
        {
            Capabilities.Set(permitted, inheritable: 0);
            child = CloneZombie();
        }
        finally
        {
            _ = Native.setresuid(Unchanged, 0, Unchanged);
        }

        return Open(child, ids.UserMap, ids.GroupMap);
    }

    private static int CloneZombie()
    {
        var clone = IsX64 ? 56 : 220;
        var exitGroup = IsX64 ? 231 : 94;

        // The child has only this thread, so it makes nothing but this same call. It sends no signal, so no handler reaps it.
        var child = (int)syscall(clone, NewUserNamespace, 0, 0, 0, 0);
        if (child == 0) _ = syscall(exitGroup, 0, 0, 0, 0, 0);
        return Descriptors.Checked(child, "cannot make a user namespace; check the sysctl user.max_user_namespaces");
    }

    private static int Open(int child, List<IdExtent> users, List<IdExtent> groups)
    {
        try
        {
            WriteMap("/proc/" + child + "/uid_map", users);
            WriteMap("/proc/" + child + "/gid_map", groups);
            return Descriptors.Checked(Native.Open("/proc/" + child + "/ns/user", 0), "cannot open the user namespace");
        }
        finally
        {
            int status;
            _ = Native.waitpid(child, &status, AnyKindOfChild);
        }
    }

    private static void WriteMap(string path, List<IdExtent> map)
    {
        const string Failure = "cannot give the team's IDs to a user namespace";
        var file = Descriptors.Checked(Native.Open(path, Native.WriteOnly), Failure);
        try
        {
            var text = Encoding.ASCII.GetBytes(TeamIds.Format(map));
            fixed (byte* start = text) Descriptors.Checked((int)Native.write(file, start, text.Length), Failure);
        }
        finally
        {
            Native.close(file);
        }
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial nint syscall(nint number, nint a, nint b, nint c, nint d, nint e);
}
