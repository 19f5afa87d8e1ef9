using System.Runtime.InteropServices;
using MesosOrleans.FileTrees;
using MesosOrleans.Linux;

namespace MesosOrleans.Launcher;

/// <summary>
/// Starts all processes of one team on one agent, so that they share a Landlock domain and an <see cref="AllocationGate"/>. Both can
/// only be inherited, and this process keeps them across restarts of the agent. It ends once it has no descendants, and either its agent
/// has ended or no order has come for a while.
/// </summary>
internal sealed unsafe class Spawner(string workDirectory)
{
    /// <summary>The agent that has started this process holds the other end of its input.</summary>
    private const int AgentFd = 0, ListenerFd = 3;

    private const int IdleMilliseconds = 60_000, PauseMilliseconds = 10, OwnFileSystem = 0x200, CannotScope = 71;

    private readonly Dictionary<int, Child> _children = [];

    public int Run()
    {
        var signals = Native.SignalFd(Native.SigChld);
        Native.KeepDescriptorsFromCommand(ListenerFd);
        if (!Native.AdoptOrphans() || !Landlock.ScopeSockets()) return CannotScope;

        Serve(signals, new(workDirectory));
        return 0;
    }

    private void Serve(int signals, AllocationGate gate)
    {
        const int count = 4;
        var fds = stackalloc Native.PollFd[count];
        fds[0] = new() { Fd = ListenerFd, Events = Native.PollIn };
        fds[1] = new() { Fd = signals, Events = Native.PollIn };
        fds[2] = new() { Fd = AgentFd, Events = Native.PollIn };
        fds[3] = new() { Fd = gate.Listener, Events = Native.PollIn };
        for (var isBusy = false; isBusy || fds[2].Fd >= 0; isBusy = Reap())
        {
            var untilNextCall = gate.Advance();
            var ready = Native.poll(fds, count, isBusy ? untilNextCall : IdleMilliseconds);
            if (ready == 0 && !isBusy) break;
            if (ready > 0) Attend(fds, gate);
        }
    }

    private void Attend(Native.PollFd* fds, AllocationGate gate)
    {
        Span<byte> pending = stackalloc byte[1024];
        if (fds[0].Revents != 0) TakeOrder();
        if (fds[1].Revents != 0) Descriptors.Read(fds[1].Fd, pending);
        if (fds[2].Revents != 0) fds[2].Fd = -1;
        if (fds[3].Revents != 0) gate.Receive();
    }

    private static void Answer(int connection, int number) => UnixSocket.Send(connection, MemoryMarshal.AsBytes([number]));

    /// <summary>A restarted agent may have another mount namespace, and mounts the volumes there.</summary>
    private static bool FollowMounts(int space)
    {
        if (FileStatusStore.LocationOf(space) == FileStatusStore.LocationBehind("/proc/thread-self/ns/mnt")) return true;

        return Native.unshare(OwnFileSystem) == 0 && Native.setns(space, Native.NewMountNamespace) == 0;
    }

    private void TakeOrder()
    {
        var connection = Native.accept4(ListenerFd, null, null, Native.CloseOnExec);
        if (connection < 0)
        {
            // Descriptors get free as children end.
            Native.poll(null, 0, PauseMilliseconds);
            return;
        }

        using var order = SpawnOrder.Receive(connection);
        var answer = order is null ? SpawnHeader.UnknownContainer : Carry(order);
        if (order is not null) Answer(connection, answer);

        if (answer > 0) _children[answer] = new(connection, order!.Joins ? null : order.Container);
        else Native.close(connection);
    }

    private int Carry(SpawnOrder order)
    {
        if (order.Joins && !Has(order.Container)) return SpawnHeader.UnknownContainer;

        return FollowMounts(order.MountNamespace) ? order.Start() : -Native.Errno;
    }

    private bool Has(string container)
    {
        foreach (var child in _children.Values)
        {
            if (child.Container == container) return true;
        }

        return false;
    }

    /// <summary>Returns whether descendants remain.</summary>
    private bool Reap()
    {
        while (true)
        {
            int status;
            var pid = Native.waitpid(-1, &status, Native.NoHang);
            if (pid <= 0) return pid == 0;
            if (!_children.Remove(pid, out var child)) continue;

            Answer(child.Connection, status);
            Native.close(child.Connection);
        }
    }

    private sealed record Child(int Connection, string? Container);
}
