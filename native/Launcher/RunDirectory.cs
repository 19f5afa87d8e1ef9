using System.Runtime.InteropServices;
using System.Text;
using MesosOrleans.FileTrees;
using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>
/// Where a restarted agent finds a command that has outlived its agent: <c>launcher.sock</c>, which it connects to; <c>launcher.pid</c> and
/// <c>command.pid</c>, a process ID with its start time each; <c>status</c>, how the command ended. Each file is complete or not there at
/// all.
/// </summary>
internal sealed unsafe class RunDirectory(string path)
{
    private const int Directory = 0x200000; // O_PATH
    private const int UnixFamily = 1, StreamCloseOnExec = 1 | 0x80000;
    private const int AddressSize = 110;

    /// <summary>The address of a socket has 107 characters at most, a path may have more: so it goes by the directory's descriptor.</summary>
    /// <returns>A descriptor that listens, or -1.</returns>
    public int Listen()
    {
        var directory = Native.Open(path, Directory);
        if (directory < 0) return -1;
        var socket = Native.socket(UnixFamily, StreamCloseOnExec, 0);
        var address = stackalloc byte[AddressSize];
        new Span<byte>(address, AddressSize).Clear();
        *(ushort*)address = UnixFamily;
        Encoding.UTF8.GetBytes("/proc/self/fd/" + directory + "/launcher.sock", new Span<byte>(address + 2, AddressSize - 3));
        var listens = socket >= 0 && Native.bind(socket, address, AddressSize) == 0 && Native.listen(socket, 4) == 0;
        var errno = Native.Errno;
        Native.close(directory);
        if (listens) return socket;
        Native.close(socket);
        Marshal.SetLastPInvokeError(errno);
        return -1;
    }

    public bool Record(string name, int pid) => Write(name, pid + " " + (ProcessStatStore.Read(pid)?.StartTime ?? 0));

    public bool WriteStatus(string line) => Write("status", line);

    /// <summary>Nothing is flushed to the disk: after another start of the machine the agent is a new slave, which asks for none of this (rule 13.4).</summary>
    private bool Write(string name, string line)
    {
        try
        {
            AtomicFile.Write(Of(name), Encoding.UTF8.GetBytes(line + "\n"), AtomicFile.OwnerWrites);
            return true;
        }
        catch (IOException e)
        {
            Marshal.SetLastPInvokeError(e.HResult);
            return false;
        }
    }

    private string Of(string name) => path + "/" + name;
}
