using System.Collections.Concurrent;
using System.Globalization;
using System.Runtime.InteropServices;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.Launcher;
using MesosOrleans.Linux;

namespace MesosOrleans.AgentHost.Containerizers.Isolators;

/// <summary>
/// Hears from the kernel when a memory cgroup has reached its end: in version 1 by an event descriptor, in version 2 by a change of
/// <c>memory.events</c>. One thread waits for all of them.
/// </summary>
internal sealed unsafe class OomWatchService : IDisposable
{
    private readonly ConcurrentDictionary<int, Action> _watches = new();
    private readonly EventPoll _poll = new();
    private readonly int _stop = EventPoll.CreateEvent();
    private readonly Thread _thread;

    public OomWatchService()
    {
        _poll.Add(_stop, EventPoll.Readable);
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
        _poll.Add(fd, (version == CgroupVersion.V1 ? EventPoll.Readable : EventPoll.Priority) | EventPoll.EdgeTriggered);
        return new Watch(this, fd);
    }

    public void Dispose()
    {
        ulong one = 1;
        _ = Native.write(_stop, (byte*)&one, sizeof(ulong));
        _thread.Join();
        foreach (var fd in _watches.Keys) Native.close(fd);
        _poll.Dispose();
        Native.close(_stop);
    }

    private static int EventOf(string cgroup)
    {
        var control = Native.Open(Path.Combine(cgroup, "memory.oom_control"), 0);
        if (control < 0) return -1;
        var fd = EventPoll.CreateEvent();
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
        Span<int> ready = stackalloc int[most];
        while (true)
        {
            var count = _poll.Wait(ready);
            foreach (var fd in ready[..count])
            {
                if (fd == _stop) return;
                if (_watches.TryGetValue(fd, out var tell)) ThreadPool.QueueUserWorkItem(static tell => tell(), tell, preferLocal: false);
            }
        }
    }

    private sealed class Watch(OomWatchService service, int fd) : IDisposable
    {
        private int _isDone;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _isDone, 1) == 1 || !service._watches.TryRemove(fd, out _)) return;
            service._poll.Remove(fd);
            Native.close(fd);
        }
    }
}
