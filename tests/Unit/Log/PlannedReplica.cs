using MesosOrleans.Log;

namespace MesosOrleans.Tests.Unit.Log;

/// <summary>A replica in memory that fails, hangs or forgets as a test plans it.</summary>
internal sealed class PlannedReplica : ILogReplica
{
    private static int _made;

    private LogReplica _replica;
    private readonly TaskCompletionSource _held = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public PlannedReplica()
    {
        Store = new MemoryLogStore($"replica {Interlocked.Increment(ref _made):0000}", Guid.NewGuid());
        _replica = new LogReplica(Store);
    }

    public MemoryLogStore Store { get; private set; }

    public string Name => Store.Name;

    /// <summary>Requests that get no answer and have no effect.</summary>
    public Func<LogRequest, bool> Loses { get; set; } = _ => false;

    /// <summary>Requests that wait until <see cref="Release"/>.</summary>
    public Func<LogRequest, bool> Holds { get; set; } = _ => false;

    /// <summary>Requests that take effect, and whose answer is lost.</summary>
    public Func<LogRequest, bool> LosesAnswer { get; set; } = _ => false;

    public bool Down { get; set; }

    public int Writes { get; private set; }

    /// <summary>Of every kind.</summary>
    public int Requests { get; private set; }

    /// <summary>The replicas of a log that was initialised.</summary>
    public static PlannedReplica[] Many(int count)
    {
        PlannedReplica[] replicas = [.. Enumerable.Range(0, count).Select(_ => new PlannedReplica())];
        LogInitialization.Run(replicas, null, Guid.NewGuid, CancellationToken.None).GetAwaiter().GetResult();
        return replicas;
    }

    /// <summary>A coordinator of all of them.</summary>
    public static Coordinator Coordinator(params PlannedReplica[] replicas) => Coordinator(TimeProvider.System, replicas);

    /// <summary>One whose patience with late replicas has another clock.</summary>
    public static Coordinator Coordinator(TimeProvider time, params PlannedReplica[] replicas) =>
        new(replicas[0].Store.Load(0, 0, default).Result.Metadata.Ensemble, replicas, Guid.NewGuid, time);

    /// <summary>Finds them.</summary>
    public static LogDirectory Directory(params PlannedReplica[] replicas) =>
        new([.. replicas.Select(replica => replica.Name)], name => replicas.Single(replica => replica.Name == name));

    /// <summary>Everything is lost.</summary>
    public void Wipe()
    {
        Store = new MemoryLogStore(Name, Guid.NewGuid());
        _replica = new LogReplica(Store);
    }

    /// <summary>Takes a backup and returns the action that restores it, elsewhere (true) or in place (false).</summary>
    public async Task<Func<bool, Task>> Backup()
    {
        var saved = await Store.Load(0, (int)(await Describe(default)).End + 1, default);
        return async moved =>
        {
            Wipe();
            var metadata = moved ? saved.Metadata with { Status = ReplicaStatus.Recovering } : saved.Metadata;
            var change = new ReplicaChange(metadata, [.. saved.Rows.OfType<PositionRow>()], Durable: true);
            for (var i = 0; i < metadata.Changes; i++)
                await Store.Commit(await Store.Load(0, saved.Rows.Length, default), change, default);
        };
    }

    /// <summary>The database changes its place and loses nothing.</summary>
    public async Task Move() => await (await Backup())(true);

    public void Release() => _held.TrySetResult();

    public async Task<LogReply> Ask(LogRequest request, CancellationToken cancellation)
    {
        Requests++;
        if (request is WriteRequest)
            Writes++;
        return await Serve(request, () => _replica.Ask(request, cancellation), cancellation);
    }

    public async Task<IReadOnlyList<PositionRow>> Read(long from, long to, CancellationToken cancellation)
    {
        Fail();
        return await _replica.Read(from, to, cancellation);
    }

    public async Task<IReadOnlyList<long>> Missing(long from, long to, int limit, CancellationToken cancellation)
    {
        Fail();
        return await _replica.Missing(from, to, limit, cancellation);
    }

    public async Task<ReplicaMetadata> Describe(CancellationToken cancellation)
    {
        Fail();
        return await _replica.Describe(cancellation);
    }

    private async Task<LogReply> Serve(LogRequest request, Func<Task<LogReply>> serve, CancellationToken cancellation)
    {
        if (Holds(request))
            await _held.Task.WaitAsync(cancellation);
        Fail();
        if (Loses(request))
            throw new TimeoutException($"{Name} lost {request}");
        var reply = await serve();
        return LosesAnswer(request) ? throw new TimeoutException($"{Name} lost the answer to {request}") : reply;
    }

    private void Fail()
    {
        if (Down)
            throw new IOException($"{Name} is down");
    }
}
