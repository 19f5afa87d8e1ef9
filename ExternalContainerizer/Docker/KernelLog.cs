using System.Text;
using MesosOrleans.Launcher;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>
/// Where the kernel writes down what it has killed for want of memory. The engine hears of such a kill from the container's cgroup, and on a busy machine that is gone before it was heard: then only this is left. It needs
/// the right to read it, which an agent that runs as root has.
/// </summary>
internal static class KernelLog
{
    private const int ReadAll = 3, SizeOfBuffer = 10;

    /// <summary>Whether it says that the kernel killed in a container.</summary>
    /// <param name="engineId">The engine's whole ID of it, which is the name of its cgroup.</param>
    public static bool HasKillIn(string engineId) => HasKillIn(Read(), engineId);

    /// <summary>The same of a text of lines such as <c>oom-kill:constraint=CONSTRAINT_MEMCG,…,oom_memcg=/docker/ID,…</c>.</summary>
    public static bool HasKillIn(ReadOnlySpan<byte> log, string engineId)
    {
        var id = Encoding.ASCII.GetBytes(engineId);
        foreach (var range in log.Split((byte)'\n'))
        {
            var line = log[range];
            if (line.IndexOf("oom-kill:"u8) is >= 0 and var begin && line[begin..].IndexOf(id) >= 0) return true;
        }

        return false;
    }

    private static unsafe byte[] Read()
    {
        var log = new byte[Math.Max(Native.klogctl(SizeOfBuffer, null, 0), 0)];
        fixed (byte* start = log) return log[..Math.Max(Native.klogctl(ReadAll, start, log.Length), 0)];
    }
}
