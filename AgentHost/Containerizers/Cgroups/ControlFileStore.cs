using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Containerizers.Cgroups;

/// <summary>The control files of cgroups, by bare system calls. A task needs eight of them, and .NET's files would lock, examine and buffer each, and throw where one is gone.</summary>
internal static unsafe class ControlFileStore
{
    /// <summary>Null if it is not there, or does not tell.</summary>
    public static string? Read(string path)
    {
        var file = Native.Open(path, 0);
        if (file < 0) return null;
        const int size = 4096;
        var piece = stackalloc byte[size];
        var text = "";
        nint count;
        while ((count = Native.read(file, piece, size)) > 0) text += Encoding.ASCII.GetString(piece, (int)count);
        Native.close(file);
        return count == 0 ? text : null;
    }

    /// <summary>Null, or why the kernel refuses.</summary>
    public static string? Write(string path, string value)
    {
        var file = Native.Open(path, Native.WriteOnly);
        if (file < 0) return Marshal.GetLastPInvokeErrorMessage();
        var bytes = Encoding.ASCII.GetBytes(value);
        // A lower limit of memory waits until enough is reclaimed, and any signal interrupts that.
        var error = Native.Interrupted;
        fixed (byte* start = bytes)
            while (error == Native.Interrupted) error = Native.write(file, start, bytes.Length) < 0 ? Native.Errno : 0;
        Native.close(file);
        return error == 0 ? null : Marshal.GetPInvokeErrorMessage(error);
    }
}
