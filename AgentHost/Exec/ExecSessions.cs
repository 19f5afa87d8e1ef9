using System.Collections.Concurrent;
using MesosOrleans.Exec;
using MesosOrleans.Operators;

namespace MesosOrleans.AgentHost.Exec;

/// <summary>One command that a client runs in a task.</summary>
internal sealed class ExecSession(ExecProcess process, ExecQuestion owner, ExecRights rights)
{
    private int _hasInput;

    public ExecProcess Process => process;

    /// <summary>The caller who launched the session keeps <see cref="Rights"/>, so a session outlasts an outage of the masters.</summary>
    public ExecQuestion Owner => owner;

    public ExecRights Rights => rights;

    public ConcurrentDictionary<SessionOutput, bool> Readers { get; } = [];

    /// <summary>Completes when the command has ended and its output is sent or dropped.</summary>
    public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public bool TryClaimInput() => Interlocked.Exchange(ref _hasInput, 1) == 0;

    public void ReleaseInput() => Volatile.Write(ref _hasInput, 0);

    /// <summary>Waits for the slowest reader.</summary>
    public async Task Broadcast(ProcessDataType stream, ReadOnlyMemory<byte> bytes)
    {
        var record = ProcessIo.Of(stream, bytes.Span);
        foreach (var (reader, _) in Readers) await reader.Send(record);
    }
}

/// <summary>The running sessions, and the latest ended ones, because clients ask for the exit status after the end.</summary>
internal sealed class ExecSessions
{
    private const int EndedMax = 1000;

    // Null reserves the ID of a session that is starting.
    private readonly ConcurrentDictionary<NestedContainerId, ExecSession?> _sessions = [];
    private readonly ConcurrentQueue<KeyValuePair<NestedContainerId, ExecSession?>> _ended = [];

    public ExecSession? Find(NestedContainerId id) => _sessions.GetValueOrDefault(id);

    public bool TryReserve(NestedContainerId id) => _sessions.TryAdd(id, null);

    public void Add(NestedContainerId id, ExecSession session) => _sessions[id] = session;

    public void Remove(NestedContainerId id) => _sessions.TryRemove(id, out _);

    public void End(NestedContainerId id, ExecSession session)
    {
        session.Closed.SetResult();
        _ended.Enqueue(new(id, session));
        if (_ended.Count > EndedMax && _ended.TryDequeue(out var oldest)) _sessions.TryRemove(oldest);
    }
}
