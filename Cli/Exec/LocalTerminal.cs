using System.Runtime.InteropServices;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Exec;

/// <summary>Keeps the user's terminal raw, so that every key goes to the command, also Ctrl-C.</summary>
internal sealed partial class LocalTerminal : IDisposable
{
    private const int SettingsBytes = 256, AfterOutput = 1;
    private const nuint GetWindowSize = 0x5413;

    private readonly byte[] _saved = new byte[SettingsBytes];

    public LocalTerminal()
    {
        _ = tcgetattr(0, _saved);
        byte[] raw = [.. _saved];
        cfmakeraw(raw);
        _ = tcsetattr(0, AfterOutput, raw);
    }

    /// <summary>The size of the first standard stream that is a terminal, or else 24 by 80.</summary>
    public static TtyInfo Describe()
    {
        ushort[] size = [24, 80, 0, 0];
        _ = Enumerable.Range(0, 3).Any(fd => ioctl(fd, GetWindowSize, size) == 0);
        return new TtyInfo { WindowSize = new TtyWindowSize { Rows = size[0], Columns = size[1] } };
    }

    public void Dispose() => _ = tcsetattr(0, AfterOutput, _saved);

    [LibraryImport("libc")]
    private static partial int ioctl(int fd, nuint request, Span<ushort> size);

    [LibraryImport("libc")]
    private static partial int tcgetattr(int fd, Span<byte> settings);

    [LibraryImport("libc")]
    private static partial int tcsetattr(int fd, int when, ReadOnlySpan<byte> settings);

    [LibraryImport("libc")]
    private static partial void cfmakeraw(Span<byte> settings);
}
