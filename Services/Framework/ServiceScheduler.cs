using System.Threading.Channels;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Services;

/// <summary>
/// Runs the workloads in turns. A turn takes all waiting input, stores the decisions in one write, and then acts on them, so batches grow
/// with the load. After any failure the scheduler ends, and its host starts another from the store.
/// </summary>
internal sealed partial class ServiceScheduler(
    IServiceStore store, IServiceCluster cluster, IServiceAccess access, TimeProvider time, ILogger log)
{
    private const int InputsPerTurn = 4096;

    /// <summary>Shorter than the timeouts of the calls between silos.</summary>
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(25), ReadTimeout = TimeSpan.FromSeconds(8);

    private static readonly TimeSpan EventsWait = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan SlowWrite = TimeSpan.FromSeconds(3), SleepMax = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan AgentsPause = TimeSpan.FromSeconds(1), PausePerAgent = TimeSpan.FromMilliseconds(1);

    private readonly Channel<Action<Turn>> _inputs = Channel.CreateUnbounded<Action<Turn>>(new() { SingleReader = true });
    private readonly List<Action> _answers = [];
    private readonly TaskCompletionSource _started = NewSignal(), _ended = NewSignal();
    private volatile TaskCompletionSource _published = NewSignal();
    private volatile ServiceSnapshot? _snapshot;
    private ServiceBook _services = null!;
    private IWorkload[] _workloads = [];
    private bool _isReadingAgents;

    /// <summary>Builds the workloads that share the framework with the services.</summary>
    public Func<IStoredRecords, IEnumerable<IWorkload>> OtherWorkloads { get; init; } = _ => [];

    /// <summary>Null unless the scheduler runs.</summary>
    public ServiceSnapshot? Snapshot => _snapshot;

    public async Task Run(CancellationToken cancel)
    {
        FrameworkSession? session = null;
        try
        {
            var stored = await store.Load(cancel);
            var turn = new Turn(time.GetUtcNow());
            _workloads = [_services = new(stored, access, cluster.Principal, turn), .. OtherWorkloads(stored)];
            var id = stored.All(ServiceRecords.Framework).GetValueOrDefault("");
            session = new(id, cluster, _services, _workloads, Post, log);
            using var timer = time.CreateTimer(_ => Post(_ => { }), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            while (true)
            {
                await Finish(turn, session, cancel);
                var sleep = _workloads.Select(workload => workload.NextWake).Append(session.NextWake).Min() - time.GetUtcNow();
                var milliseconds =
                    sleep is { } span ? Math.Clamp(span.TotalMilliseconds + 1, 0, SleepMax.TotalMilliseconds) : Timeout.Infinite;
                timer.Change(TimeSpan.FromMilliseconds(milliseconds), Timeout.InfiniteTimeSpan);
                await _inputs.Reader.WaitToReadAsync(cancel);
                _services.Begin(turn = new(time.GetUtcNow()));
                for (var count = 0; count < InputsPerTurn && _inputs.Reader.TryRead(out var input); count++)
                {
                    input(turn);
                }
            }
        }
        catch (Exception e)
        {
            var isExpected = e is ServicesUnavailableException or OperationCanceledException;
            LogEnded(log, isExpected ? LogLevel.Debug : LogLevel.Error, e);
            _snapshot = null;
            _inputs.Writer.Complete();
            _ended.SetException(e as ServicesUnavailableException ?? new("The service scheduler is restarting. Try again."));
            _ended.Task.Ignore();
            session?.DisposeAsync().AsTask().Ignore();
        }
    }

    /// <summary>Runs a request in the next turn, and answers when that turn is stored.</summary>
    public async Task<T> Ask<TWorkload, T>(Func<TWorkload, Turn, T> request)
    {
        var answer = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        var begin = time.GetTimestamp();
        Post(turn =>
        {
            // A request must not begin after its caller was told that it failed.
            if (time.GetElapsedTime(begin) < RequestTimeout)
            {
                var result = request(_workloads.OfType<TWorkload>().Single(), turn);
                _answers.Add(() => answer.SetResult(result));
            }
        });
        await Await(answer.Task, RequestTimeout);
        return await answer.Task;
    }

    /// <summary>Asks the store first, because a silo that was paused may not know yet that another scheduler has taken over.</summary>
    public async Task<ServiceSnapshot> Read()
    {
        await Await(_started.Task);
        var confirmation = store.IsCurrent();
        await Await(confirmation);
        if (await confirmation && _snapshot is { } snapshot)
        {
            return snapshot;
        }

        const string Replaced = "The service scheduler has moved to another silo. Try again.";
        Post(_ => throw new ServicesUnavailableException(Replaced));
        throw new ServicesUnavailableException(Replaced);
    }

    public async Task<ServiceEvents> Events(long? after)
    {
        await Await(_started.Task);
        var published = _published.Task;
        if (after == _snapshot?.Cursor)
        {
            await published.WaitAsync(EventsWait, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        var snapshot = _snapshot ?? await Read();
        return snapshot.EventsAfter(after ?? snapshot.Cursor);
    }

    public void ExcuseOutage() => Post(_ => _services.ExcuseOutage());

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private void Post(Action<Turn> input) => _inputs.Writer.TryWrite(input);

    private async Task Await(Task task, TimeSpan? timeout = null)
    {
        try
        {
            await await Task.WhenAny(task, _ended.Task).WaitAsync(timeout ?? ReadTimeout, time);
        }
        catch (TimeoutException)
        {
            throw new ServicesUnavailableException("The service scheduler is waiting for the registry. Try again.");
        }
    }

    private async Task Finish(Turn turn, FrameworkSession session, CancellationToken cancel)
    {
        foreach (var workload in _workloads)
        {
            workload.Advance(turn);
            if (session.Offers.Count > 0)
            {
                session.Offers.ToList().ForEach(offer => workload.Offer(offer, turn));
                workload.Advance(turn);
            }
        }

        await session.Prepare(turn);
        // A scheduler that was replaced would take its successor's tasks for unknown ones, so a kill needs a write too.
        if (turn.Writes.Count + turn.Kills.Count > 0)
        {
            await store.Write(turn.Writes, cancel);
        }

        Publish(session.FrameworkId);
        await session.Send(turn);
        if (time.GetUtcNow() - turn.Now > SlowWrite)
        {
            ExcuseOutage();
        }

        if (!_isReadingAgents && !_services.IsEmpty)
        {
            _isReadingAgents = true;
            _ = ReadAgents(_services.NeedsAgents);
        }
    }

    private void Publish(string? frameworkId)
    {
        var (snapshot, probes) = _services.Publish(time.GetUtcNow());
        var hasEvents = snapshot.Cursor != _snapshot?.Cursor;
        _snapshot = snapshot with { FrameworkId = frameworkId };
        _started.TrySetResult();
        if (hasEvents)
        {
            Interlocked.Exchange(ref _published, NewSignal()).SetResult();
        }

        _answers.ForEach(answer => answer());
        _answers.Clear();
        Array.ForEach(probes, probe => _ = Check(probe));
    }

    private async Task Check(Probe probe)
    {
        var problem = await Prober.Run(probe, time);
        Post(_ => _services.Probed(probe, problem));
    }

    private async Task ReadAgents(bool listsAll)
    {
        var pause = AgentsPause;
        try
        {
            var facts = await cluster.ReadAgents(listsAll);
            Post(_ => _services.Observe(facts));
            pause += PausePerAgent * (facts.Agents?.Count ?? 0);
        }
        catch (Exception e)
        {
            LogNoAgents(log, e.Message);
            ExcuseOutage();
        }

        await Task.Delay(pause, time);
        Post(_ => _isReadingAgents = false);
    }

    [LoggerMessage(EventId = 6402, Message = "The service scheduler has stopped")]
    private static partial void LogEnded(ILogger log, LogLevel level, Exception reason);

    [LoggerMessage(6403, LogLevel.Debug, "The service scheduler could not read the agents: {Reason}")]
    private static partial void LogNoAgents(ILogger log, string reason);
}
