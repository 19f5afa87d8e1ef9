using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>A network namespace that a bind mount keeps alive while no process is in it.</summary>
internal static unsafe class NetworkNamespace
{
    private const int InternetFamily = 2, Datagrams = 2, SetInterfaceFlags = 0x8914, Up = 1;
    private const string FirstUnprivilegedPort = "/proc/sys/net/ipv4/ip_unprivileged_port_start";
    private const string PingGroups = "/proc/sys/net/ipv4/ping_group_range";
    private const int RequestBytes = 40, FlagsOffset = 16;

    /// <summary>Makes a namespace whose loopback device is up, and mounts it on a new file.</summary>
    public static Task Create(string path) => Task.Factory.StartNew(
        () =>
        {
            File.WriteAllBytes(path, []);
            using var own = File.OpenHandle("/proc/self/ns/net");
            Descriptors.Checked(Native.unshare(Native.NewNetworkNamespace), "cannot make a network namespace");
            try
            {
                if (!MountCalls.TryMount("/proc/thread-self/ns/net", path, Native.Bind))
                    throw new IOException("cannot mount the network namespace: " + Marshal.GetLastPInvokeErrorMessage());

                StartLoopback();

                // The ports are the container's own, so any user may listen on 80, as with Docker.
                if (File.Exists(FirstUnprivilegedPort)) File.WriteAllText(FirstUnprivilegedPort, "0");

                // Root in a team's user namespace has no raw sockets here, and its ping needs this instead.
                _ = Containerizers.Cgroups.ControlFileStore.Write(PingGroups, $"0 {int.MaxValue}");
            }
            finally
            {
                // The thread returns before it wakes anyone, since new threads would inherit its namespace.
                _ = Native.setns((int)own.DangerousGetHandle(), Native.NewNetworkNamespace);
            }
        },
        CancellationToken.None, TaskCreationOptions.LongRunning | TaskCreationOptions.RunContinuationsAsynchronously,
        TaskScheduler.Default);

    public static bool Exists(string path) => File.Exists(path) && Mounts.IsMountPoint(path);

    /// <summary>Deleting the file also removes the copies of the mount in the mount namespaces of other tasks.</summary>
    public static void Remove(string path)
    {
        _ = MountCalls.TryDetach(path, followsLink: true);
        File.Delete(path);
    }

    private static void StartLoopback()
    {
        var request = stackalloc byte[RequestBytes];
        new Span<byte>(request, RequestBytes).Clear();
        "lo"u8.CopyTo(new Span<byte>(request, FlagsOffset));
        *(short*)(request + FlagsOffset) = Up;
        var fd = Native.socket(InternetFamily, Datagrams | Native.CloseOnExec, 0);
        try
        {
            Descriptors.Checked(Native.ioctl(fd, SetInterfaceFlags, request), "cannot start the container's loopback device");
        }
        finally
        {
            Native.close(fd);
        }
    }
}
