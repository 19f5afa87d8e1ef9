using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Exec;
using MesosOrleans.FileTrees;
using MesosOrleans.Launcher;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Web;
using MesosOrleans.Wire;
using Microsoft.Win32.SafeHandles;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>
/// Serves the attach calls for a container that is no session. Output comes from the sandbox's logs, and input goes to a named pipe. So a
/// reader never slows the task, and the task's streams do not depend on the agent.
/// </summary>
internal sealed class ContainerStreams(
    ExecutorService executors, ContainerRunsService containers, NestedTable nested, ExecAuthorizer authorizer, ContainerSettings settings,
    TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentDictionary<ContainerId, bool> _fed = [];

    /// <summary>Returns false, without an answer, if no such container runs.</summary>
    public async Task<bool> TryServeOutput(HttpContext http, NestedContainerId id, SessionOutput output, CancellationToken cancel)
    {
        var own = NestedRules.IdOf(id);
        if (containers.Find(own) is not { } container || executors.Read(machine => Locate(machine, own)) is not var (about, sandbox, place))
            return false;
        if (await authorizer.Authorize(http, ExecActions.AttachOutput, id, about) is null) return true;

        using var stdout = new LogTail(sandbox, Path.Combine(place, SandboxPath.OutputName));
        using var stderr = new LogTail(sandbox, Path.Combine(place, SandboxPath.ErrorsName));
        await output.Serve(Follow(), settings.HeartbeatInterval, time, cancel);
        return true;

        async Task Follow()
        {
            for (var isLast = false; !isLast && !cancel.IsCancellationRequested;)
            {
                await Task.WhenAny(container.Ended, Task.Delay(PollInterval, time, cancel));
                isLast = container.Ended.IsCompleted;
                foreach (var (stream, log) in new[] { (ProcessDataType.Stdout, stdout), (ProcessDataType.Stderr, stderr) })
                {
                    while (!cancel.IsCancellationRequested && log.Read() is { IsEmpty: false } bytes)
                        await output.Send(ProcessIo.Of(stream, bytes.Span));
                }
            }
        }
    }

    /// <summary>Returns false, without an answer, if no such container runs.</summary>
    /// <exception cref="MessageException">A record is invalid.</exception>
    public async Task<bool> TryServeInput(
        HttpContext http, NestedContainerId id, IAsyncEnumerator<AgentCall> calls, CancellationTokenSource stop)
    {
        var own = NestedRules.IdOf(id);
        if (containers.Find(own) is not { } container || executors.Read(machine => Locate(machine, own)) is not var (about, sandbox, _))
            return false;
        if (await authorizer.Authorize(http, ExecActions.AttachInput, id, about) is null) return true;
        using var pipe = new SafeFileHandle(InputPipe.OpenToWrite((sandbox with { Container = own }).Directory), ownsHandle: true);
        if (pipe.IsInvalid)
        {
            // Mesos's client recognizes a task without a terminal by these words.
            await ApiCall.Refuse(http, StatusCodes.Status500InternalServerError, "I/O switchboard server was disabled for this container");
            return true;
        }

        if (!_fed.TryAdd(own, true))
        {
            await ApiCall.Refuse(http, StatusCodes.Status409Conflict, "Multiple input connections are not allowed");
            return true;
        }

        try
        {
            var copying = Copy(calls, pipe, stop.Token);
            if (await Task.WhenAny(copying, container.Ended) != copying) await stop.CancelAsync();
            await copying;
        }
        catch (OperationCanceledException) when (container.Ended.IsCompleted)
        {
            http.Response.Headers.Connection = "close";
        }
        finally
        {
            _fed.TryRemove(own, out _);
        }

        return true;
    }

    private static unsafe int Write(SafeFileHandle pipe, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes) return (int)Native.write((int)pipe.DangerousGetHandle(), start, bytes.Length);
    }

    // The pipe has no window size, but Mesos's client always sends one.
    private async Task Copy(IAsyncEnumerator<AgentCall> calls, SafeFileHandle pipe, CancellationToken cancel)
    {
        while (await calls.MoveNextAsync())
        {
            if (ExecCallRules.ValidateInput(calls.Current, hasTerminal: true) is { } problem) throw new MessageException(problem);
            for (var rest = calls.Current.AttachContainerInput!.ProcessIo!.Data?.Data.AsMemory() ?? default; !rest.IsEmpty;)
            {
                if (Write(pipe, rest.Span) is > 0 and var count) rest = rest[count..];
                else await Task.Delay(PollInterval, time, cancel);
            }
        }
    }

    private (ExecQuestion About, SandboxPath Sandbox, string Place)? Locate(AgentMachine machine, ContainerId id)
    {
        var child = nested.Find(id);
        if (machine.Table.Find(child?.Parent ?? id) is not { } executor) return null;
        var about = ExecAuthorizer.About(executor);
        return child?.Record.Task is { } task ? (about with { User = child.Record.User }, executor.Sandbox, Tasks.GroupPlace.Of(new(task)))
            : child is not null ? (about with { User = child.Record.User }, child.Sandbox, ".")
            : (about, executor.Sandbox, ".");
    }

    /// <summary>Reads what is appended to a log, also across its rotation.</summary>
    private sealed class LogTail : IDisposable
    {
        private readonly SandboxAddress _address;
        private readonly byte[] _buffer = new byte[ExecWire.ChunkBytes];
        private SafeFileHandle? _file;
        private long _offset;

        public LogTail(SandboxPath sandbox, string name)
        {
            _address = new(sandbox.Runs, Path.Combine(sandbox.Directory, name), sandbox.Directory);
            (_file, _offset, _) = SandboxFileStore.Open(_address);
        }

        /// <summary>The bytes are valid until the next call.</summary>
        public ReadOnlyMemory<byte> Read()
        {
            // The present file is opened first, so that nothing is missed of one that is rotated meanwhile.
            var present = SandboxFileStore.Open(_address).File;
            var count = _file is null ? 0 : RandomAccess.Read(_file, _buffer, _offset);
            if (count == 0 && present is not null
                && (_file is null || FileStatusStore.Of(present)?.Identity != FileStatusStore.Of(_file)?.Identity))
            {
                (_file, present, _offset) = (present, _file, 0);
                count = RandomAccess.Read(_file, _buffer, 0);
            }

            present?.Dispose();
            _offset += count;
            return _buffer.AsMemory(0, count);
        }

        public void Dispose() => _file?.Dispose();
    }
}
