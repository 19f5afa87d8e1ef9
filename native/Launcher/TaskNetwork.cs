namespace MesosOrleans.Launcher;

/// <summary>Joins a network namespace that the agent has made.</summary>
internal static class TaskNetwork
{
    /// <summary>Returns what failed, or an empty text.</summary>
    public static string Join(string path, string hostname)
    {
        var fd = Native.Open(path, 0);
        if (fd < 0 || Native.setns(fd, Native.NewNetworkNamespace) != 0) return "cannot enter the network namespace " + path;
        Native.close(fd);
        return Native.unshare(Native.NewUtsNamespace) == 0 && Native.sethostname(hostname, (nuint)hostname.Length) == 0
            ? ""
            : "cannot set the host name";
    }
}
