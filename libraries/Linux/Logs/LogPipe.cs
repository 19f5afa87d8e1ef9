namespace MesosOrleans.Launcher;

/// <summary>Owns the reading end of a task's output, and copies from it to a log.</summary>
internal sealed unsafe class LogPipe(int fd, RotatingLog log) : IDisposable
{
    private const int ChunkBytes = 32 << 10;

    /// <summary>Enough for the largest pipe, 1 MiB. A stray writer must not delay the end of its task.</summary>
    private const int DrainChunks = 32;

    private int _fd = fd;

    public Native.PollFd Poll => new() { Fd = _fd, Events = Native.PollIn };

    /// <summary>Copies one chunk without waiting. Returns false if there was none.</summary>
    public bool Copy()
    {
        var chunk = stackalloc byte[ChunkBytes];
        var count = Descriptors.IsReadable(_fd) ? Native.read(_fd, chunk, ChunkBytes) : -1;
        if (count > 0) log.Write(new ReadOnlySpan<byte>(chunk, (int)count));
        if (count == 0) Close();
        return count > 0;
    }

    /// <summary>Copies what is still in the pipe.</summary>
    public void Dispose()
    {
        var chunks = 0;
        while (chunks < DrainChunks && Copy()) chunks++;
        Close();
    }

    private void Close()
    {
        if (_fd >= 0) Native.close(_fd);
        _fd = -1;
    }
}
