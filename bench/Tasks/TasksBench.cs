using System.Diagnostics;
using System.Globalization;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Tasks;

/// <summary>What a run of tasks measured.</summary>
/// <param name="Seconds">From the first launch to the last acknowledged end.</param>
/// <param name="Latency">Milliseconds from launch (in an open loop: from the intended time of it) to RUNNING, as the scheduler sees it.</param>
/// <param name="Failed">Tasks that ended otherwise than FINISHED.</param>
/// <param name="FailedRunning">Those of them that had been told to run.</param>
/// <param name="Accepts">How many offers the tasks were launched with.</param>
internal sealed record TasksResult(double Seconds, Percentiles Latency, int Failed, int FailedRunning, int Accepts);

/// <summary>A framework that goes on from one run of tasks to the next, and with it its grain, in the same silo.</summary>
internal sealed class LastingFramework
{
    /// <summary>Its failover timeout: longer than any rest between two runs.</summary>
    public const double Seconds = 600;

    /// <summary>Null before the first run.</summary>
    public FrameworkId? Id { get; set; }

    /// <summary>How many tasks the runs before have numbered.</summary>
    public int Tasks { get; set; }
}

/// <summary>Launches a number of equal tasks, a bounded number at a time, and acknowledges every update. With a rate it is an open loop.</summary>
/// <param name="connection">To the masters.</param>
/// <param name="count">How many tasks.</param>
/// <param name="inFlightMax">How many at a time.</param>
/// <param name="rate">Tasks a second of an open loop; null for a closed one.</param>
/// <param name="between">Waited for before a task is launched, while none runs; null for nothing.</param>
/// <param name="uncounted">How many of the first tasks do not count for the latency: those that wait for the framework's first offers.</param>
internal sealed class TasksBench(
    MasterConnection connection, int count, int inFlightMax, double? rate, Func<Task>? between = null, int uncounted = 0)
{
    /// <summary>The start of a task that does not count.</summary>
    private const long NoStart = long.MinValue;

    /// <summary>In the place of its start once a task runs.</summary>
    private const long Runs = long.MaxValue;

    private static readonly Resources Each = Resources.Parse("cpus:0.1;mem:1");

    private readonly Percentiles _latency = new();
    private readonly Dictionary<TaskId, long> _started = [];
    private readonly Queue<Offer> _offers = new();
    private readonly Lock _gate = new();
    private MesosScheduler _scheduler = null!;
    private long _begin;
    private int _due = rate is null ? count : 1;
    private int _firstTask;
    private int _accepts;
    private int _launched;
    private int _ended;
    private int _failed;
    private int _failedRunning;

    /// <summary>Runs the tasks; null: each is a command.</summary>
    public ExecutorInfo? Executor { get; init; }

    /// <summary>Whether agents write down what they do for the framework.</summary>
    public bool Checkpoint { get; init; }

    /// <summary>Whose the tasks are; null: of a framework that ends with the run.</summary>
    public LastingFramework? Framework { get; init; }

    /// <summary>Whether offers of other agents than emulated ones are declined.</summary>
    public bool OnlyEmulated { get; init; }

    /// <summary>An open loop launches what has become due no more often than this; the wait counts for the latency.</summary>
    public TimeSpan Tick { get; init; } = TimeSpan.FromMilliseconds(4);

    private int Launchable => _offers.Count == 0 ? 0 : Math.Min(inFlightMax - _started.Count, _due - _launched);

    public async Task<TasksResult> Run(CancellationToken cancel)
    {
        await using var scheduler = await MesosScheduler.Subscribe(
            connection, new FrameworkInfo { Name = "bench", Checkpoint = Checkpoint, Id = Framework?.Id, FailoverTimeout = Framework is null ? 0 : LastingFramework.Seconds });
        (_scheduler, _firstTask) = (scheduler, Framework?.Tasks ?? 0);
        Framework?.Id = scheduler.FrameworkId;
        Framework?.Tasks += count;
        // A timer of its own: while the reader of events waited for a task's time, it would not see that others run.
        await using var clock = rate is { } perSecond ? TimeProvider.System.CreateTimer(_ => LaunchDue(perSecond), null, Tick, Tick) : null;
        await foreach (var happening in scheduler.Events(cancel))
        {
            lock (_gate)
            {
                Take(happening);
            }

            if (_ended == count)
            {
                break;
            }

            if (between is not null && _started.Count == 0 && Launchable > 0)
            {
                await between();
            }

            lock (_gate)
            {
                Launch();
            }
        }

        await scheduler.Flush(cancel);
        return new TasksResult(Stopwatch.GetElapsedTime(_begin).TotalSeconds, _latency, _failed, _failedRunning, _accepts);
    }

    private void Take(SchedulerEvent happening)
    {
        switch (happening)
        {
            case SchedulerEvent.OffersMade made:
                foreach (var offer in made.Offers)
                {
                    if (OnlyEmulated && !EmulatedAgent.Made(offer))
                    {
                        _scheduler.Decline(offer, new Filters { RefuseSeconds = 3600 });
                        continue;
                    }

                    _offers.Enqueue(offer);
                }

                break;
            case SchedulerEvent.OfferRescinded gone:
                Forget(gone.OfferId);
                break;
            case SchedulerEvent.TaskUpdated { Update: var update }:
                Note(update.Status);
                break;
            case SchedulerEvent.Error error:
                throw new InvalidOperationException(error.Message);
        }
    }

    private void Note(TaskStatus status)
    {
        if (status.State == TaskState.Running && _started.TryGetValue(status.TaskId, out var started))
        {
            _started[status.TaskId] = Runs;
            if (started is not (NoStart or Runs))
            {
                _latency.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
            }
        }
        else if (status.State.IsTerminal() && _started.Remove(status.TaskId, out started))
        {
            _ended++;
            _failed += status.State == TaskState.Finished ? 0 : 1;
            _failedRunning += status.State != TaskState.Finished && started == Runs ? 1 : 0;
        }
    }

    private void Forget(OfferId id)
    {
        for (var i = _offers.Count; i > 0; i--)
        {
            var offer = _offers.Dequeue();
            if (offer.Id != id)
            {
                _offers.Enqueue(offer);
            }
        }
    }

    private void Launch()
    {
        while (Launchable is > 0 and var most)
        {
            _begin = _begin == 0 ? Stopwatch.GetTimestamp() : _begin;
            var offer = _offers.Dequeue();
            _scheduler.Accept(offer, Fill(offer, most), Filters.None);
            _accepts++;
        }
    }

    /// <summary>The time of an open loop begins with its first launch.</summary>
    private void LaunchDue(double perSecond)
    {
        lock (_gate)
        {
            if (_begin != 0)
            {
                _due = (int)Math.Min(count, Math.Ceiling(Stopwatch.GetElapsedTime(_begin).TotalSeconds * perSecond));
                Launch();
            }
        }
    }

    private List<TaskInfo> Fill(Offer offer, int most)
    {
        var tasks = new List<TaskInfo>();
        var left = offer.Resources;
        while (tasks.Count < most && left.Contains(Each))
        {
            left -= Each;
            var id = new TaskId((_firstTask + _launched).ToString(CultureInfo.InvariantCulture));
            _started.Add(id, Intended());
            _launched++;
            tasks.Add(new TaskInfo
            {
                Name = "bench",
                TaskId = id,
                SlaveId = offer.SlaveId,
                Resources = Each,
                Command = Executor is null ? new CommandInfo { Value = "true" } : null,
                Executor = Executor,
            });
        }

        return tasks;
    }

    /// <summary>When the next task should start: in an open loop at its time, however late that is.</summary>
    private long Intended() =>
        _launched < uncounted ? NoStart
        : rate is null ? Stopwatch.GetTimestamp()
        : _begin + (long)(_launched / rate.Value * Stopwatch.Frequency);
}
