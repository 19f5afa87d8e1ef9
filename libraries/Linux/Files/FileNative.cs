using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.FileTrees;

/// <summary>open(2), for where it matters what a path leads to: .NET follows links, and waits for who is at the other end of a pipe.</summary>
internal static partial class FileNative
{
    public const int ReadOnly = 0, WriteOnly = 1, Create = 0x40, Append = 0x400, NonBlocking = 0x800, CloseOnExec = 0x80000;

    /// <summary>Holds the file without opening it for reading or writing.</summary>
    public const int PathOnly = 0x200000;

    /// <summary>Fails if the last name is a link. The number depends on the processor.</summary>
    public static int NoFollow { get; } = IsArm ? 0x8000 : 0x20000;

    /// <summary>Fails if it is no directory.</summary>
    public static int Directory { get; } = IsArm ? 0x4000 : 0x10000;

    private static bool IsArm => RuntimeInformation.ProcessArchitecture is Architecture.Arm64 or Architecture.Arm;

    /// <summary>The path of an open file, whatever has become of its name; what follows it is looked for in that directory.</summary>
    public static string PathOf(SafeFileHandle handle) => $"/proc/self/fd/{handle.DangerousGetHandle()}";

    /// <returns>Invalid if it fails; the reason is the last error of the system.</returns>
    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial SafeFileHandle Open(string path, int flags, int mode);
}
