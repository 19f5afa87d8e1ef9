using static MesosOrleans.FileTrees.AttributeCalls;

namespace MesosOrleans.FileTrees;

/// <summary>Says that a container in a user namespace has had a directory. Backups and moves keep the mark.</summary>
internal static class NamespaceMark
{
    private const string Attribute = "user.mesos.namespaced";

    public static bool IsOn(string directory) => getxattr(directory, Attribute, [], 0) >= 0;

    public static void Put(string directory) => _ = setxattr(directory, Attribute, "1"u8, 1, 0);
}
