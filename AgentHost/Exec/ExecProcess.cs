using System.Net.Sockets;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Exec;
using MesosOrleans.Launcher;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>A command under a launcher, on pipes or a terminal that the agent holds. It ends with the agent.</summary>
/// <remarks>The descriptors are wrapped in sockets, which wait in the runtime's poll loop and so need no threads.</remarks>
internal sealed class ExecProcess : IAsyncDisposable
{
    /// <summary>The time that an external containerizer gets to end its command.</summary>
    private static readonly TimeSpan RelayGrace = TimeSpan.FromSeconds(30);

    private readonly Socket _stdin, _stdout;
    private readonly Socket? _stderr;
    private readonly LaunchedTask _task;
    private readonly bool _isRelay;

    private ExecProcess(TaskLauncherClient launcher, LaunchSpec spec, TtyInfo? terminal)
    {
        var exec = spec.Exec!;
        List<int> theirs = [];
        _isRelay = exec.IsRelay;
        try
        {
            if (terminal is null)
            {
                _stdin = OpenPipe(theirs, isInput: true);
                _stdout = OpenPipe(theirs, isInput: false);
                _stderr = OpenPipe(theirs, isInput: false);
            }
            else
            {
                var (master, device, path) = PseudoTerminal.Open();
                theirs = [device, device, device];
                _stdin = _stdout = Wrap(master);
                exec = exec with { Terminal = path };
                if (spec.Account is { } owner) _ = Descriptors.fchown(device, owner.UserId, uint.MaxValue);
                if (terminal.WindowSize is { } size) Resize(size);

                // The terminal inside the container echoes and edits lines.
                if (_isRelay) PseudoTerminal.MakeRaw(device);
            }

            _task = launcher.Launch(spec with { Exec = exec with { Streams = theirs }, Grace = _isRelay ? RelayGrace : spec.Grace });
        }
        catch
        {
            Close();
            throw;
        }
        finally
        {
            foreach (var fd in theirs.Distinct()) Native.close(fd);
        }
    }

    public Task<TaskExit> Exited => _task.Exited;

    public bool HasTerminal => _stderr is null;

    /// <exception cref="LaunchFailedException">The command cannot be started.</exception>
    public static async Task<ExecProcess> Start(TaskLauncherClient launcher, LaunchSpec spec, TtyInfo? terminal = null)
    {
        var process = new ExecProcess(launcher, spec, terminal);
        try
        {
            await process._task.Started;
            return process;
        }
        catch
        {
            await process.DisposeAsync();
            throw;
        }
    }

    public void Kill(TimeSpan grace = default) => _task.Kill(_isRelay ? RelayGrace : grace);

    /// <summary>Waits while the command does not read. Input is dropped once the command has closed its end.</summary>
    public async Task Write(ReadOnlyMemory<byte> input, CancellationToken cancel)
    {
        try
        {
            while (!input.IsEmpty) input = input[await _stdin.SendAsync(input, cancel)..];
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            CloseInput();
        }
    }

    /// <summary>A terminal stays open: its user types Ctrl-D.</summary>
    public void CloseInput()
    {
        if (!HasTerminal) _stdin.Dispose();
    }

    public void Resize(TtyWindowSize size) => Use(_stdout, fd =>
    {
        PseudoTerminal.Resize(fd, ushort.CreateSaturating(size.Rows), ushort.CreateSaturating(size.Columns));
        return true;
    });

    /// <summary>Returns after the command's end. A stream is read only while <paramref name="take"/> is not busy with it.</summary>
    public async Task<TaskExit> CopyOutput(Func<ProcessDataType, ReadOnlyMemory<byte>, Task> take, CancellationToken cancel)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var copies = Task.WhenAll(Copy(_stdout, ProcessDataType.Stdout), Copy(_stderr, ProcessDataType.Stderr));
        await ((Task)Exited).WaitAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended.CancelAsync();
        await copies;
        cancel.ThrowIfCancellationRequested();
        return await Exited;

        async Task Copy(Socket? from, ProcessDataType stream)
        {
            await Task.Yield();
            var chunk = new byte[ExecWire.ChunkBytes];
            while (from is not null && await Read(from, chunk, ended.Token, cancel) is > 0 and var count)
                await take(stream, chunk.AsMemory(0, count));
        }
    }

    public async ValueTask DisposeAsync()
    {
        Kill();
        await Exited;
        _task.Dispose();
        Close();
    }

    private static async Task<int> Read(Socket from, Memory<byte> chunk, CancellationToken ended, CancellationToken cancel)
    {
        try
        {
            // A daemon that the command left in a container may hold the pipe open, so nothing is awaited after the end.
            if (!ended.IsCancellationRequested) return await from.ReceiveAsync(chunk, ended);
            return Use(from, Descriptors.IsReadable) ? await from.ReceiveAsync(chunk, cancel) : 0;
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return await Read(from, chunk, ended, cancel);
        }
        catch (SocketException)
        {
            // A terminal reports its end as EIO.
            return 0;
        }
    }

    // Holds the descriptor, so that its number cannot be reused during the call.
    private static bool Use(Socket socket, Func<int, bool> call)
    {
        var (handle, isHeld) = (socket.SafeHandle, false);
        try
        {
            handle.DangerousAddRef(ref isHeld);
            return call((int)handle.DangerousGetHandle());
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
        finally
        {
            if (isHeld) handle.DangerousRelease();
        }
    }

    private static Socket OpenPipe(List<int> theirs, bool isInput)
    {
        var (read, write) = Descriptors.Pipe();
        theirs.Add(isInput ? read : write);
        return Wrap(isInput ? write : read);
    }

    private static Socket Wrap(int fd) => new(new SafeSocketHandle(fd, ownsHandle: true));

    private void Close()
    {
        _stdin?.Dispose();
        _stdout?.Dispose();
        _stderr?.Dispose();
    }
}
