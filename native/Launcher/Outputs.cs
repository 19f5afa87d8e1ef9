namespace MesosOrleans.Launcher;

/// <summary>With log rotation, the command writes to two pipes, which the supervisor copies between its other work.</summary>
internal sealed class Outputs : IDisposable
{
    private readonly List<LogPipe> _pipes = [];

    /// <summary>Returns the descriptor that the command writes to.</summary>
    public int Add(string name, LogLimit limit)
    {
        var (read, write) = Descriptors.Pipe();
        Descriptors.SetNonBlocking(read);
        _pipes.Add(new LogPipe(read, new RotatingLog(Descriptors.CurrentDirectory, name, limit)));
        return write;
    }

    public Native.PollFd Poll(int index) => index < _pipes.Count ? _pipes[index].Poll : new() { Fd = -1 };

    public void Copy(int index) => _pipes[index].Copy();

    public void Dispose()
    {
        foreach (var pipe in _pipes) pipe.Dispose();
    }
}
