using System.Globalization;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Values;

namespace MesosOrleans.Bench;

/// <summary>A framework whose tasks run on emulated agents and do not end. It suppresses offers once it has launched them all.</summary>
internal sealed class HeldTasks : IAsyncDisposable
{
    /// <summary>By its name an emulated agent knows that the task does not end.</summary>
    public const string Name = "held";

    /// <summary>What one takes. An agent that has no more than this is offered to nobody: the allocator wants more than 32 MB.</summary>
    public static readonly Resources Each = Resources.Parse("cpus:0.1;mem:32");

    private readonly MesosScheduler _scheduler;
    private readonly int _count;
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskCompletionSource _all = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<TaskId> _ran = [];
    private readonly Task _reading;
    private readonly int _perOffer;
    private volatile Question? _question;
    private int _launched;
    private int _refused;
    private int _lost;

    private HeldTasks(MesosScheduler scheduler, int count, int perOffer)
    {
        (_scheduler, _count, _perOffer) = (scheduler, count, perOffer);
        _reading = Read();
    }

    public FrameworkId Id => _scheduler.FrameworkId;

    public Task AllRunning => _all.Task;

    /// <summary>The number of tasks that ran and were then lost.</summary>
    public int Lost => Volatile.Read(ref _lost);

    /// <summary>The number of launches that an agent missed because it reconnected. New tasks replace them.</summary>
    public int Refused => Volatile.Read(ref _refused);

    private bool HasLaunchedAll => _launched == _count + _refused;

    /// <summary>Of an agent that is full with so many.</summary>
    public static Resources RoomFor(int tasks)
    {
        var room = Resources.Empty;
        for (var i = 0; i < tasks; i++)
        {
            room += HeldTasks.Each;
        }

        return room;
    }

    /// <summary>Ends when all run.</summary>
    public static async Task<HeldTasks> Start(MasterConnection connection, int count, CancellationToken cancel)
    {
        var held = await Subscribe(connection, count, int.MaxValue);
        await held._all.Task.WaitAsync(cancel);
        return held;
    }

    public static async Task<HeldTasks> Subscribe(MasterConnection connection, int count, int perOffer, double failoverSeconds = 0) => new(
        await MesosScheduler.Subscribe(connection, new FrameworkInfo { Name = Name, FailoverTimeout = failoverSeconds }), count, perOffer);

    /// <summary>Asks about a task that does not exist. The masters answer only when they know all tasks of the framework.</summary>
    public Task Reconcile()
    {
        var question = _question = new(new() { TaskId = new TaskId(Guid.NewGuid().ToString()), State = TaskState.Running });
        _scheduler.Reconcile(question.Status);
        return question.Task;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _reading.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _scheduler.DisposeAsync();
        _stop.Dispose();
    }

    private async Task Read()
    {
        await foreach (var happening in _scheduler.Events(_stop.Token))
        {
            switch (happening)
            {
                case SchedulerEvent.OffersMade made:
                    foreach (var offer in made.Offers)
                    {
                        var tasks = EmulatedAgent.Made(offer) ? Fill(offer) : [];
                        if (tasks.Count > 0 && HasLaunchedAll)
                        {
                            _scheduler.Suppress();
                        }

                        _scheduler.Accept(offer, tasks, tasks.Count == _perOffer ? Filters.None : new Filters { RefuseSeconds = 100_000 });
                    }

                    break;
                case SchedulerEvent.Subscribed when HasLaunchedAll:
                    _scheduler.Suppress();
                    if (_question is { Task.IsCompleted: false } open)
                    {
                        _scheduler.Reconcile(open.Status);
                    }

                    break;
                case SchedulerEvent.TaskUpdated { Update.Status: { IsReconciliation: true } answer }:
                    if (_question is { } question && question.Status.TaskId == answer.TaskId)
                    {
                        question.TrySetResult();
                    }

                    break;
                case SchedulerEvent.TaskUpdated { Update.Status: { State: TaskState.Running } running }
                    when _ran.Add(running.TaskId) && _ran.Count == _count:
                    _all.TrySetResult();
                    break;
                case SchedulerEvent.TaskUpdated { Update.Status: { State: TaskState.Lost } refused }
                    when refused.Reason is TaskStatusReason.TaskUnknown or TaskStatusReason.InvalidOffers && !_ran.Contains(refused.TaskId):
                    Interlocked.Increment(ref _refused);
                    await Console.Error.WriteLineAsync($"task {refused.TaskId} never ran, so a new one replaces it: {refused.Message}");
                    _scheduler.Revive();
                    break;
                case SchedulerEvent.TaskUpdated { Update.Status: { State: TaskState.Lost } lost }:
                    Interlocked.Increment(ref _lost);
                    _all.TrySetException(new InvalidOperationException($"task {lost.TaskId} is lost: {lost.Message}"));
                    break;
            }
        }
    }

    private List<TaskInfo> Fill(Offer offer)
    {
        var tasks = new List<TaskInfo>();
        for (var left = offer.Resources; !HasLaunchedAll && tasks.Count < _perOffer && left.Contains(Each); left -= Each)
        {
            tasks.Add(new TaskInfo
            {
                Name = Name,
                TaskId = new TaskId(string.Create(CultureInfo.InvariantCulture, $"{Name}-{_launched++}")),
                SlaveId = offer.SlaveId,
                Resources = Each,
                Command = new CommandInfo { Value = "true" },
            });
        }

        return tasks;
    }

    private sealed class Question(Protocol.TaskStatus status) : TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public Protocol.TaskStatus Status => status;
    }
}
