using System.Runtime.InteropServices;
using System.Text;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>The control files of cgroups, by bare system calls. A task needs eight of them, and .NET's files would lock, examine and buffer each, and throw where one is gone.</summary>
internal static partial class ControlFileStore
{
    private const int WriteOnly = 1, CloseOnExec = 0x80000;

    /// <summary>Null if it is not there, or does not tell.</summary>
    public static string? Read(string path)
    {
        var file = Open(path, CloseOnExec);
        if (file < 0) return null;
        Span<byte> piece = stackalloc byte[4096];
        var text = "";
        nint count;
        while ((count = ReadFrom(file, piece, piece.Length)) > 0) text += Encoding.ASCII.GetString(piece[..(int)count]);
        Close(file);
        return count == 0 ? text : null;
    }

    /// <summary>Null, or why the kernel refuses.</summary>
    public static string? Write(string path, string value)
    {
        const int Interrupted = 4;
        var file = Open(path, WriteOnly | CloseOnExec);
        if (file < 0) return Marshal.GetLastPInvokeErrorMessage();
        var bytes = Encoding.ASCII.GetBytes(value);
        // A lower limit of memory waits until enough is reclaimed, and any signal interrupts that.
        var error = Interrupted;
        while (error == Interrupted) error = WriteTo(file, bytes, bytes.Length) < 0 ? Marshal.GetLastPInvokeError() : 0;
        Close(file);
        return error == 0 ? null : Marshal.GetPInvokeErrorMessage(error);
    }

    [LibraryImport("libc", EntryPoint = "open", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int Open(string path, int flags);

    [LibraryImport("libc", EntryPoint = "read")]
    private static partial nint ReadFrom(int file, Span<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteTo(int file, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "close")]
    private static partial void Close(int file);
}
