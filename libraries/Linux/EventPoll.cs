using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>Waits for events on many descriptors (epoll(7)). Descriptors may be added and removed while a thread waits.</summary>
internal sealed unsafe partial class EventPoll : IDisposable
{
    public const uint Readable = 1, Priority = 2, EdgeTriggered = 1u << 31;

    private const int Insert = 1, Delete = 2, EntrySizeMax = 16;

    // struct epoll_event is packed on x86-64 alone; elsewhere its 64 bits of data are aligned.
    private static readonly int EntrySize = RuntimeInformation.ProcessArchitecture == Architecture.X64 ? 12 : EntrySizeMax;
    private static readonly int DataOffset = EntrySize - sizeof(ulong);

    private readonly int _poll = epoll_create1(Native.CloseOnExec);

    /// <summary>Returns a descriptor that becomes readable when a number is written to it (eventfd(2)), or -1.</summary>
    public static int CreateEvent() => eventfd(0, Native.CloseOnExec | Native.NonBlocking);

    public void Add(int fd, uint events) => Control(Insert, fd, events);

    public void Remove(int fd) => Control(Delete, fd, 0);

    /// <summary>Fills the span with descriptors that have events, and returns their count, which is 0 after a signal.</summary>
    public int Wait(Span<int> ready)
    {
        var entries = stackalloc byte[ready.Length * EntrySizeMax];
        var count = Math.Max(0, epoll_wait(_poll, entries, ready.Length, Timeout.Infinite));
        for (var i = 0; i < count; i++) ready[i] = *(int*)(entries + (i * EntrySize) + DataOffset);
        return count;
    }

    public void Dispose() => Native.close(_poll);

    private void Control(int operation, int fd, uint events)
    {
        var entry = stackalloc byte[EntrySizeMax];
        *(uint*)entry = events;
        *(int*)(entry + DataOffset) = fd;
        _ = epoll_ctl(_poll, operation, fd, entry);
    }

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_create1(int flags);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_ctl(int poll, int operation, int fd, byte* entry);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int epoll_wait(int poll, byte* events, int most, int timeout);

    [LibraryImport("libc", SetLastError = true)]
    private static partial int eventfd(uint value, int flags);
}
