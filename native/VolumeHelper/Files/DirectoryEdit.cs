using MesosOrleans.FileTrees;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Changes the entries of a directory that is restored already.</summary>
internal static class DirectoryEdit
{
    /// <summary>Works in a read-only directory too, and leaves its mode and time as they were.</summary>
    public static void Quietly(DirectoryHandle directory, Action edit)
    {
        var itself = new RawName(".");
        var status = directory.StatusOf(itself)!.Value;
        directory.SetMode(status.Mode | UnixFileMode.UserWrite);
        edit();
        directory.SetTime(itself, status.ModifiedTime);
        directory.SetMode(status.Mode);
    }
}
