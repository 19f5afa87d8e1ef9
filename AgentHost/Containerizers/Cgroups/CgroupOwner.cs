using System.Text;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>Notes on a container's cgroup whose it is, so that agents which share a root do not destroy each other's containers.</summary>
internal static class CgroupOwner
{
    private const string Attribute = "trusted.mesos.work_dir";
    private const int MaxPathBytes = 4096;

    public static void Note(string cgroup, string workDirectory)
    {
        var path = Encoding.UTF8.GetBytes(workDirectory);
        _ = AttributeCalls.setxattr(cgroup, Attribute, path, path.Length, 0);
    }

    /// <summary>A container whose work directory is gone is nobody's.</summary>
    public static bool IsAnothers(string cgroup, string workDirectory)
    {
        var path = new byte[MaxPathBytes];
        var length = (int)AttributeCalls.getxattr(cgroup, Attribute, path, path.Length);
        if (length <= 0) return false;

        var owner = FileStatusStore.LocationBehind(Encoding.UTF8.GetString(path, 0, length));
        return owner is not null && owner != FileStatusStore.LocationBehind(workDirectory);
    }
}
