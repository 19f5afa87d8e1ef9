using System.Net.Sockets;
using MesosOrleans.Router.Network;

namespace MesosOrleans.Router.Table;

/// <summary>The requests of one service that have failed since the last one succeeded. <c>mesos status</c> reports them.</summary>
internal sealed class FailureStreak
{
    /// <summary>A failure that may be the request's own fault must repeat this often.</summary>
    private const int MinRepeats = 5;

    private const long MaxAgeMilliseconds = 5 * 60 * 1000;

    private volatile Streak? _current;
    private Task _probe = Task.CompletedTask;

    public void End()
    {
        // The check keeps successful requests from writing to memory that they all share.
        if (_current is not null) _current = null;
    }

    /// <param name="cause">Why the request has failed.</param>
    /// <param name="backend">The copy that was tried last.</param>
    /// <param name="isUnconnected">The copy did not take a TCP connection.</param>
    public void Extend(string cause, Backend? backend, bool isUnconnected = false)
    {
        var count = Math.Min((_current?.Count ?? 0) + 1, MinRepeats);
        _current = new(cause, backend, isUnconnected, count, Environment.TickCount64);
    }

    /// <summary>One thread calls this, about once a second.</summary>
    public ClientFailure? Read()
    {
        if (_current is not { } streak || Environment.TickCount64 - streak.LastAt > MaxAgeMilliseconds) return null;
        if (streak is { IsUnconnected: true, Backend: { } backend } && _probe.IsCompleted) _probe = Probe(streak, backend);

        var isCertain = streak.IsUnconnected || streak.Cause == Failure.OutOfReach.Cause || streak.Cause == Failure.BadAnswer.Cause;
        if (!isCertain && streak.Count < MinRepeats) return null;

        return new(streak.Cause, streak.Backend?.Address.TaskId, streak.Backend?.Authority);
    }

    /// <summary>A server that was only slow to start must not stay a problem until its next client comes.</summary>
    private async Task Probe(Streak streak, Backend backend)
    {
        Streak? next = null;
        try
        {
            using var socket = await Sockets.Connect(backend.Address.Host, backend.Address.Port);
        }
        catch (SocketException)
        {
            next = streak with { LastAt = Environment.TickCount64 };
        }

        Interlocked.CompareExchange(ref _current, next, streak);
    }

    private sealed record Streak(string Cause, Backend? Backend, bool IsUnconnected, int Count, long LastAt);
}
