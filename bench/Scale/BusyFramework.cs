using System.Diagnostics;
using System.Globalization;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;

namespace MesosOrleans.Bench.Scale;

/// <summary>Launches a task with each offer that it gets, until this process ends.</summary>
internal sealed class BusyFramework
{
    private readonly MesosScheduler _scheduler;
    private readonly Dictionary<TaskId, long> _started = [];
    private readonly Func<SlaveId, TimeSpan> _time;
    private int _launched;
    private volatile Percentiles? _latency;

    private BusyFramework(MesosScheduler scheduler, Func<SlaveId, TimeSpan> time)
    {
        (_scheduler, _time) = (scheduler, time);
        Reading = Read();
    }

    /// <summary>Ends only if the framework gets no more events, and so launches nothing any more.</summary>
    public Task Reading { get; }

    /// <summary>Tasks that have not ended as they should.</summary>
    public int Failed { get; private set; }

    /// <param name="connection">To the masters.</param>
    /// <param name="time">How long the next task of a slave runs.</param>
    public static async Task<BusyFramework> Start(MasterConnection connection, Func<SlaveId, TimeSpan> time) =>
        new(await MesosScheduler.Subscribe(connection, new FrameworkInfo { Name = "busy" }, new SchedulerOptions { WaitForMaster = true }), time);

    /// <summary>Milliseconds from each launch to RUNNING from now on; null: not any more.</summary>
    public void Measure(Percentiles? latency) => _latency = latency;

    private async Task Read()
    {
        await foreach (var happening in _scheduler.Events())
        {
            if (happening is SchedulerEvent.OffersMade made)
            {
                foreach (var offer in made.Offers)
                    Launch(offer);
            }
            else if (happening is SchedulerEvent.TaskUpdated { Update.Status: var status })
            {
                Note(status);
            }
        }
    }

    private void Launch(Offer offer)
    {
        var time = _time(offer.SlaveId);
        var task = new TaskInfo
        {
            Name = "busy",
            TaskId = new TaskId((_launched++).ToString(CultureInfo.InvariantCulture)),
            SlaveId = offer.SlaveId,
            Resources = offer.Resources,
            Command = new CommandInfo { Value = "sleep" },
            Data = TaskEnds.For(time),
        };
        _started[task.TaskId] = Stopwatch.GetTimestamp();
        _scheduler.Accept(offer, [task], Filters.None);
    }

    private void Note(TaskStatus status)
    {
        if (status.State == TaskState.Running && _started.Remove(status.TaskId, out var started))
            _latency?.Add(Stopwatch.GetElapsedTime(started).TotalMilliseconds);
        else if (status.State.IsTerminal() && status.State != TaskState.Finished)
            Failed++;
    }
}
