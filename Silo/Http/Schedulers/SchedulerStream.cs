using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Http;
using MesosOrleans.Http.Schedulers;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Http.Schedulers;

/// <summary>
/// One subscription over HTTP: what the SDK is in a scheduler's process, this is in the silo's. The framework grain tells it everything, and it hands that on. It does not subscribe again by itself: when the
/// grain does not know it any more the stream ends, and the scheduler subscribes anew, as after the loss of a master.
/// </summary>
internal sealed partial class SchedulerStream : ISchedulerObserver
{
    /// <summary>So many events wait for the scheduler; beyond it the grain keeps them.</summary>
    private const int WaitingMax = EventStream<SchedulerEventMessage>.EventsMax / 2;

    /// <summary>So many calls wait for the grain, which takes no more while what follows from them waits.</summary>
    private const int CallsWaitingMax = 10_000;

    /// <summary>After such a silence of the grain it is asked whether the session stands.</summary>
    private static readonly TimeSpan Silence = FrameworkPings.Interval * 1.5;

    private readonly IFrameworkGrain _framework;
    private readonly SchedulerEvents _words;
    private readonly ClientSession<SchedulerCall> _session;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _gate = new();
    private volatile bool _heard;
    private volatile bool _isClosed;

    public SchedulerStream(IFrameworkGrain framework, SchedulerEvents words, MessageFormat format, StreamMemory together, TimeProvider time, ILogger log)
    {
        (_framework, _words, _time, _log) = (framework, words, time, log);
        Events = new EventStream<SchedulerEventMessage>(SchedulerEventMessageCodec.Instance, format, together);
        _session = new ClientSession<SchedulerCall>(framework.Submit, Close, LogFailed, time);
    }

    public EventStream<SchedulerEventMessage> Events { get; }

    /// <summary>If true, only the scheduler's own calls show that it is alive. A suspended process keeps its connection open.</summary>
    public bool ExpectsHeartbeats { get; init; }

    /// <summary>Subscribes. Afterwards the stream begins with <paramref name="greeting"/>, or, if the masters refuse, consists of the reason.</summary>
    /// <returns>The session; null if there is none.</returns>
    public async Task<Epoch?> Open(SchedulerSubscription subscription, ISchedulerObserver self, SchedulerEventMessage greeting)
    {
        var answer = await _framework.Subscribe(subscription, self);
        if (answer.Error is { } error)
        {
            End(SchedulerEvents.Error(error));
            return null;
        }

        // What the grain tells meanwhile waits for the epoch.
        Events.Send(greeting);
        _session.Opened(answer.Epoch);
        return answer.Epoch;
    }

    /// <summary>Ends the stream when the grain does not know its session any more; runs until then, or until cancelled.</summary>
    public async Task Watch(CancellationToken cancel)
    {
        using var timer = new PeriodicTimer(Silence, _time);
        while (!cancel.IsCancellationRequested && await timer.WaitForNextTickAsync(cancel))
        {
            if (!_heard && !await Stands())
            {
                Events.Close();
                return;
            }

            _heard = false;
        }
    }

    /// <summary>Hands calls to the grain, together with those that come meanwhile.</summary>
    /// <param name="calls">In order.</param>
    /// <param name="waits">Until they have arrived.</param>
    /// <returns><see cref="Receipt.Busy"/>: nothing was handed over, since so many wait already. <see cref="Receipt.UnknownSession"/>: the session is over.</returns>
    public async ValueTask<Receipt> Submit(ImmutableArray<SchedulerCall> calls, bool waits)
    {
        if (_session.Outgoing.Count >= CallsWaitingMax)
            return Receipt.Busy;
        foreach (var call in calls)
            _session.Outgoing.Hold(call);
        if (waits)
            await _session.Outgoing.Flush();

        return _isClosed ? Receipt.UnknownSession : Receipt.Taken;
    }

    /// <summary>Nobody reads any more, or the grain does not know the session.</summary>
    public void Close()
    {
        _isClosed = true;
        Events.Close();
        _session.End();
    }

    async Task<Receipt> ISchedulerObserver.Deliver(Epoch epoch, Batch<SchedulerEvent> events)
    {
        if (!await _session.Has(epoch))
            return Receipt.UnknownSession;

        _heard = true;
        lock (_gate)
        {
            if (Events.Waiting > WaitingMax)
                return Receipt.Busy;
            foreach (var happening in _session.Incoming.Take(events))
                Hand(happening);
        }

        return Receipt.Taken;
    }

    async Task<Receipt> ISchedulerObserver.Ping(Epoch epoch)
    {
        if (!await _session.Has(epoch))
            return Receipt.UnknownSession;
        _heard = true;
        return ExpectsHeartbeats ? Receipt.Busy : Receipt.Taken;
    }

    private void Hand(SchedulerEvent happening)
    {
        if (happening is SchedulerEvent.Error error)
        {
            End(SchedulerEvents.Error(error.Message));
            return;
        }

        Events.Send(_words.Of(happening));
        if (happening is SchedulerEvent.TaskUpdated { Update: { Status.IsReconciliation: false } update } && !SchedulerEvents.IsAcknowledged(update.Status))
            _session.Outgoing.Hold(new SchedulerCall.Acknowledge(update.Status.TaskId, update.SlaveId, update.Uuid));
    }

    private void End(SchedulerEventMessage last)
    {
        Events.Send(last);
        Events.Close();
    }

    private async Task<bool> Stands()
    {
        try
        {
            return _session.Standing is { } epoch && await _framework.Confirm(epoch) is Receipt.Taken or Receipt.Busy;
        }
        catch (Exception e)
        {
            // The grain is perhaps on a silo that died, and answers from another one soon.
            LogFailed(e);
            return true;
        }
    }

    private void LogFailed(Exception reason) => LogUnanswered(_log, reason.Message);

    [LoggerMessage(631, LogLevel.Warning, "A framework grain did not answer for a scheduler that speaks HTTP, trying again: {Reason}")]
    private static partial void LogUnanswered(ILogger log, string reason);
}
