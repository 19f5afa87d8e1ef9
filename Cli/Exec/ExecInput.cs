using System.Runtime.InteropServices;
using System.Threading.Channels;
using MesosOrleans.Exec;
using MesosOrleans.Operators;

namespace MesosOrleans.Cli.Exec;

/// <summary>Produces a session's input: the standard input, window sizes, and heartbeats that keep the connection open.</summary>
internal sealed class ExecInput : IDisposable
{
    private static readonly TimeSpan Heartbeat = TimeSpan.FromSeconds(30);

    private readonly Channel<ProcessIo> _records = Channel.CreateBounded<ProcessIo>(4);
    private readonly PosixSignalRegistration? _resizing;
    private readonly Timer _heartbeats;

    public ExecInput(bool isInteractive, bool hasTerminal)
    {
        _heartbeats = new Timer(_ => _records.Writer.TryWrite(ProcessIo.HeartbeatOf(Heartbeat)), null, Heartbeat, Heartbeat);
        if (hasTerminal && OperatingSystem.IsLinux())
        {
            _resizing = PosixSignalRegistration.Create(PosixSignal.SIGWINCH, _ => SendSize());
            SendSize();
        }

        if (isInteractive) _ = Task.Run(CopyInput);
        else _records.Writer.TryWrite(ProcessIo.Of(ProcessDataType.Stdin, []));
    }

    public IAsyncEnumerable<ProcessIo> Records => _records.Reader.ReadAllAsync();

    public void Dispose()
    {
        _resizing?.Dispose();
        _heartbeats.Dispose();
    }

    private void SendSize() => _ = _records.Writer.WriteAsync(ProcessIo.Of(LocalTerminal.Describe())).AsTask();

    private async Task CopyInput()
    {
        var chunk = new byte[ExecWire.ChunkBytes];
        int count;
        do
        {
            count = StandardStreams.Read(chunk);
            await _records.Writer.WriteAsync(ProcessIo.Of(ProcessDataType.Stdin, chunk.AsSpan(0, count)));
        }
        while (count > 0);
    }
}
