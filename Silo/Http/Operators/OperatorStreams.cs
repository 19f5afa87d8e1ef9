using MesosOrleans.Authorization;
using MesosOrleans.Http;
using MesosOrleans.Http.Operators;
using MesosOrleans.Metrics;
using MesosOrleans.Operators;
using MesosOrleans.Silo.Cluster;
using MesosOrleans.Web;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Http.Operators;

/// <summary>
/// Tells everybody who has subscribed how the cluster is, and then what changes, by the readings of the cluster's feed: one for all
/// who look, about once a second. Who does not read is cut off, and held nobody up.
/// </summary>
internal sealed partial class OperatorStreams(
    ClusterFeed cluster, MasterSettings settings, StreamMemory together, MasterInstruments instruments, TimeProvider time,
    ILogger<OperatorStreams> log)
{
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromSeconds(15);

    /// <summary>A large cluster takes some seconds to read.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>What many tasks do at once is told at once: the bytes that may wait are the limit of a slow reader.</summary>
    private const int EventsMax = 1 << 20;

    private readonly Lock _gate = new();
    private readonly List<EventStream<MasterEvent>> _streams = [];

    // A subscriber that may not view everything follows filtered readings by itself.
    private readonly Dictionary<EventStream<MasterEvent>, (ViewFilter Filter, ClusterFollower Follower)> _restricted = [];
    private ClusterFollower? _follower;
    private ClusterView? _taken;

    /// <summary>Answers the request with events, until somebody ends it.</summary>
    public async Task Subscribe(HttpContext http, MessageFormat format)
    {
        using var watch = cluster.Watch(Follow);
        await cluster.Fresh(Patience);
        if (cluster.Current is not { Value: { } reading, Problem: null })
        {
            http.Response.Headers.RetryAfter = "1";
            await ApiCall.Refuse(http, StatusCodes.Status503ServiceUnavailable, "Master has not finished recovery");
            return;
        }

        var reader = ClusterReader.For(http);
        // There are no events about executors, so theirs may be another moment than that of the rest.
        var executors = MasterAnswers.Executors(await reader.ReadSlaves(reading.View.Registry, http.RequestAborted));
        var stream = new EventStream<MasterEvent>(MasterEventCodec.Instance, format, together, EventsMax);
        using var stopping = http.RequestServices.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.Register(stream.Close);
        instruments.OperatorStreams.Add(1);
        try
        {
            Join(stream, executors, reader.Filter);
            await stream.Answer(http, MasterEvent.Heartbeat, HeartbeatInterval, time);
            if (stream.IsOverrun)
            {
                LogOverrun(log, http.Connection.RemoteIpAddress?.ToString());
            }
        }
        finally
        {
            Leave(stream);
            instruments.OperatorStreams.Add(-1);
        }
    }

    private void Join(EventStream<MasterEvent> stream, ExecutorsPart executors, ViewFilter filter)
    {
        lock (_gate)
        {
            if (_follower is null)
            {
                _taken = cluster.Current.Value!.View;
                _follower = new ClusterFollower(_taken);
            }

            var known = _follower.Known;
            if (filter.HidesAny)
            {
                known = known.Filtered(filter);
                _restricted.Add(stream, (filter, new ClusterFollower(known)));
            }

            var state = MasterAnswers.State(known.Trimmed(settings.History), executors);
            stream.Send(new() { Type = MasterEventType.Subscribed, Subscribed = new SubscribedPart { GetState = state, HeartbeatIntervalSeconds = HeartbeatInterval.TotalSeconds } });
            stream.Send(MasterEvent.Heartbeat);
            _streams.Add(stream);
        }
    }

    private void Leave(EventStream<MasterEvent> stream)
    {
        lock (_gate)
        {
            _streams.Remove(stream);
            _restricted.Remove(stream);
            if (_streams.Count == 0)
            {
                (_follower, _taken) = (null, null);
            }
        }
    }

    /// <summary>Called after each reading, once for every subscription.</summary>
    private void Follow()
    {
        lock (_gate)
        {
            if (_follower is null || cluster.Current.Value?.View is not { } view || ReferenceEquals(view, _taken))
            {
                return;
            }

            _taken = view;
            if (_follower.Take(view) is not { } events)
            {
                LogMissed(log, _streams.Count);
                _streams.ForEach(stream => stream.Close());
                _follower = null;
                return;
            }

            foreach (var stream in _streams)
            {
                var shown = _restricted.TryGetValue(stream, out var own) ? own.Follower.Take(view.Filtered(own.Filter)) : events;
                if (shown is null)
                {
                    stream.Close();
                }

                foreach (var happening in shown ?? [])
                {
                    stream.Send(happening);
                }
            }
        }
    }

    [LoggerMessage(4303, LogLevel.Warning,
        "Closed {Count} event streams, because more work ended between two reads than the history holds. Clients can subscribe again")]
    private static partial void LogMissed(ILogger log, int count);

    [LoggerMessage(4302, LogLevel.Warning,
        "Closed the event stream of {Address}, because the client does not read it. It can subscribe again")]
    private static partial void LogOverrun(ILogger log, string? address);
}
