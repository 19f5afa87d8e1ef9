using System.Globalization;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>The processes of a session, for when the launcher that knew the whole tree is gone.</summary>
internal static class ProcessSessionClient
{
    public static void Kill(int session)
    {
        // To the kernel, these would mean all processes, our own, or a single one.
        if (session <= 1) return;

        _ = Native.kill(-session, Native.SigKill);
        foreach (var directory in Directory.EnumerateDirectories("/proc"))
            if (int.TryParse(Path.GetFileName(directory), CultureInfo.InvariantCulture, out var pid) && Native.getsid(pid) == session)
                _ = Native.kill(pid, Native.SigKill);
    }
}
