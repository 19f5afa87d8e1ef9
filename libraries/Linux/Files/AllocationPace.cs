namespace MesosOrleans.FileTrees;

/// <summary>
/// Keeps a team's calls of fallocate(2) from filling a shared disk before the agent can measure it. Such a call takes gigabytes in a
/// millisecond. Not safe for several threads.
/// </summary>
internal sealed class AllocationPace
{
    private const ulong MaxSpareBytes = 1 << 30, SpareParts = 40, TightParts = 5;

    /// <summary>The kernel is faster, so the next call is judged by the room that this one has left.</summary>
    private const double BytesPerSecond = 20e9;

    /// <summary>On a tight disk, the team waits for the part of this time that its call has taken of the free room.</summary>
    private static readonly TimeSpan ForAllRoom = TimeSpan.FromSeconds(4);

    private TimeSpan _next;

    /// <summary>The most that a call adds to the file. What the file has already costs nothing.</summary>
    public static ulong BytesOf(long offset, long length, FileStatus file)
    {
        // The kernel refuses these.
        if (offset < 0 || length <= 0) return 0;

        var end = Math.Max((ulong)file.Size, (ulong)offset + (ulong)length);
        var holes = end - Math.Min(end, file.AllocatedBytes);
        return Math.Min((ulong)length, holes);
    }

    /// <summary>How long the next call must still wait.</summary>
    public TimeSpan WaitAt(TimeSpan now) => _next > now ? _next - now : TimeSpan.Zero;

    /// <summary>Returns false if the call must fail, because it would leave the other teams next to nothing.</summary>
    public bool TryTake(ulong bytes, ulong free, ulong total, TimeSpan now)
    {
        // A team's small calls go on working on a disk that another has filled.
        var spare = Math.Min(Math.Min(MaxSpareBytes, total / SpareParts), free / 2);
        if (bytes > free - spare) return false;

        var isTight = free - bytes < total / TightParts;
        var cost = isTight ? ForAllRoom * bytes / Math.Max(1, free) : TimeSpan.FromSeconds(bytes / BytesPerSecond);
        _next = now + WaitAt(now) + cost;
        return true;
    }
}
