using System.Runtime.InteropServices;

namespace MesosOrleans.Launcher;

/// <summary>System calls on pseudo-terminals.</summary>
internal static unsafe partial class PseudoTerminal
{
    /// <summary>When new settings take effect.</summary>
    public const int AtOnce = 0, AfterOutput = 1;

    private const int OpenFlags = Descriptors.ReadWrite | 0x100; // O_NOCTTY
    private const nuint GetWindowSize = 0x5413, SetWindowSize = 0x5414, GetNumber = 0x80045430, SetLock = 0x40045431;

    /// <exception cref="IOException">The machine has no free terminal.</exception>
    public static (int Master, int Device, string Path) Open()
    {
        var master = Descriptors.Checked(Native.Open("/dev/ptmx", OpenFlags), "cannot open /dev/ptmx");
        int unlocked = 0, number = -1;
        _ = Native.ioctl(master, SetLock, &unlocked);
        _ = Native.ioctl(master, GetNumber, &number);
        var path = "/dev/pts/" + number;
        var device = Native.Open(path, OpenFlags);
        if (device < 0) Native.close(master);
        return (master, Descriptors.Checked(device, "cannot open " + path), path);
    }

    /// <summary>Returns null if the descriptor is no terminal.</summary>
    public static (ushort Rows, ushort Columns)? SizeOf(int fd)
    {
        var size = stackalloc ushort[4];
        return Native.ioctl(fd, GetWindowSize, size) == 0 ? (size[0], size[1]) : null;
    }

    public static void Resize(int fd, ushort rows, ushort columns)
    {
        var size = stackalloc ushort[] { rows, columns, 0, 0 };
        _ = Native.ioctl(fd, SetWindowSize, size);
    }

    /// <summary>Makes the terminal pass all bytes unchanged, and returns its former settings for <see cref="Restore"/>.</summary>
    public static byte[] MakeRaw(int fd, int when = AtOnce)
    {
        var former = new byte[Native.StructSize];
        _ = tcgetattr(fd, former);
        byte[] raw = [.. former];
        cfmakeraw(raw);
        _ = tcsetattr(fd, when, raw);
        return former;
    }

    public static void Restore(int fd, byte[] settings) => _ = tcsetattr(fd, AfterOutput, settings);

    [LibraryImport("libc")]
    private static partial int tcgetattr(int fd, Span<byte> settings);

    [LibraryImport("libc")]
    private static partial int tcsetattr(int fd, int when, Span<byte> settings);

    [LibraryImport("libc")]
    private static partial void cfmakeraw(Span<byte> settings);
}
