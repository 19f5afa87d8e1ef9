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
internal sealed class RunDirectory(string path)
{
    /// <summary>Returns a descriptor that listens, or -1.</summary>
    public int Listen() => UnixSocket.Listen(path, "launcher.sock", backlog: 4);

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
