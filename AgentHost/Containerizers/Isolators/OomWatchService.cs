using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Launcher;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>
/// Hears from the kernel when a memory cgroup has reached its end: in version 1 by an event descriptor, in version 2 by a change of
/// <c>memory.events</c>. One thread waits for all of them.
/// </summary>
internal sealed unsafe partial class OomWatchService : IDisposable
{
    private const int Insert = 1, Delete = 2;
    private const uint Readable = 1, Priority = 2, EdgeTriggered = 1u << 31;

    private const int EntrySizeMax = 16;

    // struct epoll_event is packed on x86-64 alone; elsewhere its 64 bits of data are aligned.
    private static readonly int EntrySize = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : EntrySizeMax;
    private static readonly int DataOffset = EntrySize - sizeof(ulong);

    private readonly ConcurrentDictionary<int, Action> _watches = new();
    private readonly int _poll = CreatePoll(Native.CloseOnExec);
    private readonly int _stop = CreateEvent(0, Native.CloseOnExec | Native.NonBlocking);
    private readonly Thread _thread;

    public OomWatchService()
    {
        Control(Insert, _stop, Readable);
        _thread = new Thread(Wait) { IsBackground = true, Name = "oom-watch" };
        _thread.Start();
    }

    /// <param name="version">Of the cgroup.</param>
    /// <param name="cgroup">Its directory.</param>
    /// <param name="tell">Called, on a thread of the pool, at each event; one may also come for nothing.</param>
    /// <returns>To end it.</returns>
    /// <exception cref="IsolatorException">The kernel refuses.</exception>
    public IDisposable Add(CgroupVersion version, string cgroup, Action tell)
    {
        var fd = version == CgroupVersion.V1 ? EventOf(cgroup) : ChangesOf(cgroup);
        if (fd < 0) throw new IsolatorException($"the memory events of the cgroup {cgroup} cannot be watched: {Marshal.GetLastPInvokeErrorMessage()}");
        _watches[fd] = tell;
        Control(Insert, fd, (version == CgroupVersion.V1 ? Readable : Priority) | EdgeTriggered);
        return new Watch(this, fd);
    }

    public void Dispose()
    {
        ulong one = 1;
        _ = Native.write(_stop, (byte*)&one, sizeof(ulong));
        _thread.Join();
        foreach (var fd in _watches.Keys) Native.close(fd);
        Native.close(_poll);
        Native.close(_stop);
    }

    private static int EventOf(string cgroup)
    {
        var control = Native.Open(Path.Combine(cgroup, "memory.oom_control"), 0);
        if (control < 0) return -1;
        var fd = CreateEvent(0, Native.CloseOnExec | Native.NonBlocking);
        try
        {
            CgroupStore.Write(cgroup, new ControlWrite("cgroup.event_control", string.Create(CultureInfo.InvariantCulture, $"{fd} {control}")));
            return fd;
        }
        catch
        {
            Native.close(fd);
            throw;
        }
        finally
        {
            Native.close(control);
        }
    }

    /// <summary>Until it has been read once, the kernel calls the file changed.</summary>
    private static int ChangesOf(string cgroup)
    {
        var fd = Native.Open(Path.Combine(cgroup, "memory.events"), 0);
        byte first;
        if (fd >= 0) _ = Native.read(fd, &first, sizeof(byte));
        return fd;
    }

    private void Wait()
    {
        const int most = 64;
        var entries = stackalloc byte[most * EntrySizeMax];
        while (true)
        {
            var count = WaitFor(_poll, entries, most, -1);
            for (var i = 0; i < count; i++)
            {
                var fd = *(int*)(entries + i * EntrySize + DataOffset);
                if (fd == _stop) return;
                if (_watches.TryGetValue(fd, out var tell)) ThreadPool.QueueUserWorkItem(static tell => tell(), tell, preferLocal: false);
            }
        }
    }

    private void Control(int operation, int fd, uint events)
    {
        var entry = stackalloc byte[EntrySizeMax];
        *(uint*)entry = events;
        *(int*)(entry + DataOffset) = fd;
        _ = ControlPoll(_poll, operation, fd, entry);
    }

    private sealed class Watch(OomWatchService service, int fd) : IDisposable
    {
        private int _isDone;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDone, 1) == 1 || !service._watches.TryRemove(fd, out _)) return;
            service.Control(Delete, fd, 0);
            Native.close(fd);
        }
    }

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    private static partial int CreatePoll(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    private static partial int ControlPoll(int poll, int operation, int fd, byte* entry);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    private static partial int WaitFor(int poll, byte* events, int most, int timeout);

    [LibraryImport("libc", EntryPoint = "eventfd", SetLastError = true)]
    private static partial int CreateEvent(uint value, int flags);
}
