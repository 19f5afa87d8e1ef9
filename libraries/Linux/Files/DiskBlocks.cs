using System.Runtime.InteropServices;
using MesosOrleans.Launcher;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.FileTrees;

/// <summary>Calls on the disk's blocks that .NET lacks.</summary>
internal static partial class DiskBlocks
{
    private const int KeepSize = 1, PunchHole = 2;

    /// <summary>Frees a part of a file, which then reads as zeros. Returns false if the file system cannot.</summary>
    public static bool TryPunchHole(SafeFileHandle file, long offset, long length) =>
        fallocate(file, KeepSize | PunchHole, offset, length) == 0;

    /// <summary>Writes all that has changed on the directory's file system to its disk.</summary>
    /// <exception cref="IOException">The disk has reported an error.</exception>
    public static void FlushFileSystem(string directory)
    {
        using var opened = FileNative.Open(directory, FileNative.ReadOnly | FileNative.CloseOnExec, 0);
        Descriptors.Checked(opened.IsInvalid ? -1 : syncfs(opened), $"cannot flush {directory}");
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int fallocate(SafeFileHandle file, int mode, long offset, long length);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int syncfs(SafeFileHandle file);
}
