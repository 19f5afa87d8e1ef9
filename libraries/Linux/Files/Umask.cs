using System.Runtime.InteropServices;

namespace MesosOrleans.FileTrees;

internal static partial class Umask
{
    /// <summary>Sets 022, so that tasks of other users can pass new directories. Private files get an explicit mode.</summary>
    public static void Reset() => _ = umask((int)(UnixFileMode.GroupWrite | UnixFileMode.OtherWrite));

    [LibraryImport("libc")]
    private static partial int umask(int mask);
}
