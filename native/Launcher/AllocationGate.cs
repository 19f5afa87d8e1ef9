using System.Diagnostics;
using MesosOrleans.FileTrees;

namespace MesosOrleans.Launcher;

/// <summary>Carries out <see cref="AllocationPace"/> for the descendants of this thread. Calls on other disks pass at once.</summary>
/// <param name="workDirectory">The agent's.</param>
internal sealed class AllocationGate(string workDirectory)
{
    private readonly AllocationPace _pace = new();
    private readonly Queue<(AllocationCall Call, ulong Bytes)> _waiting = new();
    private readonly long _start = Stopwatch.GetTimestamp();

    /// <summary>It is -1 if the agent runs below another seccomp listener, as in some containers.</summary>
    public int Listener { get; } = AllocationCalls.Listen();

    private TimeSpan Now => Stopwatch.GetElapsedTime(_start);

    /// <summary>Call this when <see cref="Listener"/> is readable.</summary>
    public void Receive()
    {
        if (AllocationCalls.Receive(Listener) is not { } call) return;

        var bytes = SharedBytesOf(call);
        if (bytes == 0) AllocationCalls.Answer(Listener, call, isAllowed: true);
        else _waiting.Enqueue((call, bytes));
    }

    /// <summary>Answers the calls that are due. Returns the milliseconds until the next is, or <see cref="Timeout.Infinite"/>.</summary>
    public int Advance()
    {
        while (_waiting.Count > 0)
        {
            var wait = (int)_pace.WaitAt(Now).TotalMilliseconds;
            if (wait > 0) return wait;

            var (call, bytes) = _waiting.Dequeue();
            var status = FileSystemStatus.Of(workDirectory);
            var isAllowed = status is not { } disk || _pace.TryTake(bytes, disk.AvailableBytes, disk.Bytes, Now);
            AllocationCalls.Answer(Listener, call, isAllowed);
        }

        return Timeout.Infinite;
    }

    private ulong SharedBytesOf(AllocationCall call)
    {
        var path = "/proc/" + call.Thread + "/fd/" + call.Descriptor;
        var file = IsOnSharedDisk(path) ? FileStatusStore.Behind(path) : null;
        return file is { Kind: FileKind.File } ? AllocationPace.BytesOf(call.Offset, call.Length, file.Value) : 0;
    }

    private bool IsOnSharedDisk(string path)
    {
        if (FileStatusStore.LocationBehind(path) is not { } file) return false;
        if (file.Device == FileStatusStore.LocationBehind(workDirectory)?.Device) return true;

        // An overlay has a device of its own, whose major number is 0, and the size of the disk below it.
        var hasOwnDisk = (uint)file.Device != 0;
        return !hasOwnDisk && FileSystemStatus.Of(path)?.Blocks == FileSystemStatus.Of(workDirectory)?.Blocks;
    }
}
