using MesosOrleans.Bench.Simulation.Cluster;
using MesosOrleans.Protocol;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Bench.Gpus;

/// <summary>
/// Plays a trace by its times on the service scheduler itself. Each task is a job with one run. A preempted task starts from its beginning.
/// The scheduler gets all its turns for some seconds after each arrival and end, and the clock then skips to the next event.
/// </summary>
internal sealed class TraceReplay
{
    private const int UrgentPriority = 10, SparePriority = -10, LargeTask = 4;

    /// <summary>Covers the wait for a hold, and the longest pause between two searches for one.</summary>
    private static readonly TimeSpan Attention = TimeSpan.FromSeconds(17);

    private readonly MemoryCluster _cluster;
    private readonly TimedTask[] _tasks;
    private readonly bool _preempts;
    private readonly DateTimeOffset _origin;
    private readonly double _gpus;
    private readonly PriorityQueue<TaskInfo, DateTimeOffset> _ends = new();
    private readonly Dictionary<int, DateTimeOffset> _startedAt = [];
    private readonly Dictionary<int, double> _waits = [];
    private double _usefulGpuSeconds;
    private double _lostGpuSeconds;

    public TraceReplay(SlaveInfo[] machines, TimedTask[] tasks, bool holds, bool preempts)
    {
        _cluster = new(machines) { AnswersSurveys = holds, Launched = Launched, Ended = Ended };
        _tasks = tasks;
        _preempts = preempts;
        _origin = _cluster.Now;
        _gpus = machines.Sum(machine => machine.Resources.Milli("gpus")) / 1000.0;
    }

    /// <summary>The utilization is measured from here on. The trace has few tasks before.</summary>
    private DateTimeOffset BusyFrom => ArrivalOf(_tasks.Length / 100);

    private DateTimeOffset BusyUntil => ArrivalOf(_tasks.Length - 1);

    public ReplayFigures Run(CancellationToken cancel)
    {
        for (var next = 0; NextEvent(next) is { } at;)
        {
            cancel.ThrowIfCancellationRequested();
            _cluster.Skip(at);
            while (_ends.TryPeek(out var task, out var end) && end <= _cluster.Now)
            {
                _ends.Dequeue();
                if (_cluster.Running.Contains(task)) Finish(task);
            }

            for (; next < _tasks.Length && ArrivalOf(next) <= _cluster.Now; next++)
            {
                Submit(next);
            }

            // A hold expires in a turn, and the scheduler may not ask for one at this very time.
            _cluster.Ask((_, _) => true);
            _cluster.Pass(TimeSpan.Zero);
            var pause = NextEvent(next) - _cluster.Now;
            _cluster.Pass(pause < Attention ? pause.Value : Attention);
        }

        var capacity = _gpus * (BusyUntil - BusyFrom).TotalSeconds;
        return new(
            100 * _usefulGpuSeconds / capacity, 100 * _lostGpuSeconds / capacity, _cluster.Kills.Count, _tasks.Length - _waits.Count,
            WaitsOf(task => task.Template.Gpus >= LargeTask), WaitsOf(task => task.IsUrgent), WaitsOf(task => task.IsSpare));
    }

    private static int PriorityOf(TimedTask task) => task switch
    {
        { IsUrgent: true } => UrgentPriority,
        { IsSpare: true } => SparePriority,
        _ => 0,
    };

    private static int NumberOf(TaskInfo task) => int.Parse(task.Name.AsSpan(1), provider: null);

    private DateTimeOffset ArrivalOf(int number) => _origin.AddSeconds(_tasks[number].Arrival);

    private DateTimeOffset? NextEvent(int nextTask)
    {
        DateTimeOffset? arrival = nextTask < _tasks.Length ? ArrivalOf(nextTask) : null;
        DateTimeOffset? end = _ends.TryPeek(out _, out var at) ? at : null;
        var expiry = _cluster.Machine.Queue.Holds.All.Min(hold => hold.ExpiresAt);
        return new[] { arrival, end, expiry }.Min();
    }

    private void Submit(int number)
    {
        var task = _tasks[number];
        var job = new JobDefinition
        {
            Id = $"t{number}",
            Task = task.Template with { Cmd = "work" },
            Priority = _preempts ? PriorityOf(task) : 0,
            IsPreemptible = _preempts && task.IsSpare,
        };
        Change(new(JobAction.Put, job.Id) { Definition = job });
        Change(new(JobAction.StartRun, job.Id));
    }

    private void Change(JobChange change) => _cluster.Ask((machine, turn) =>
        machine.Jobs.Change(change with { ExpectedVersion = machine.Jobs.Find(change.Id)?.Definition.Version }, turn));

    private void Launched(TaskInfo task)
    {
        var number = NumberOf(task);
        _startedAt[number] = _cluster.Now;
        _ends.Enqueue(task, _cluster.Now.AddSeconds(_tasks[number].Duration));
    }

    private void Ended(TaskInfo task)
    {
        var number = NumberOf(task);
        var from = _startedAt[number] > BusyFrom ? _startedAt[number] : BusyFrom;
        var until = _cluster.Now < BusyUntil ? _cluster.Now : BusyUntil;
        var gpuSeconds = _tasks[number].Template.Gpus * Math.Max(0, (until - from).TotalSeconds);
        if (_cluster.Kills.ContainsKey(task.TaskId.Value)) _lostGpuSeconds += gpuSeconds;
        else _usefulGpuSeconds += gpuSeconds;
    }

    /// <summary>A task's wait lasts until the start that completes.</summary>
    private void Finish(TaskInfo task)
    {
        var number = NumberOf(task);
        _waits[number] = (_startedAt[number] - ArrivalOf(number)).TotalSeconds;
        _cluster.End(task, TaskState.Finished);
        _cluster.Pass(TimeSpan.Zero);
        Change(new(JobAction.Delete, $"t{number}"));
    }

    private double[] WaitsOf(Func<TimedTask, bool> isMeant) =>
        [.. _waits.Where(wait => isMeant(_tasks[wait.Key])).Select(wait => wait.Value).Order()];
}

/// <summary>The shares are in percent of all GPU time, and the waits are sorted seconds.</summary>
internal sealed record ReplayFigures(
    double Utilization, double Lost, int Preemptions, int NeverRun, double[] LargeWaits, double[] UrgentWaits, double[] SpareWaits);
