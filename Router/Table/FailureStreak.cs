using System.Net.Sockets;
using System.Numerics;
using MesosOrleans.Router.Network;

namespace MesosOrleans.Router.Table;

/// <summary>
/// The requests of one service that have failed since the last one succeeded, or that keep failing between successes. <c>mesos status</c>
/// reports them. Threads update it without a lock, so a count can be slightly low.
/// </summary>
internal sealed class FailureStreak
{
    /// <summary>A failure that may be the request's own fault must repeat this often.</summary>
    private const int MinRepeats = 5;

    private const long MaxAgeMilliseconds = 5 * 60 * 1000;

    /// <summary>So many separate failures among the last 64 requests are no single outage that has ended.</summary>
    private const int MinRelapses = 6;

    private const long MaxRelapseAgeMilliseconds = 60 * 1000;

    private volatile Streak? _current, _lastOfServer;
    private Task _probe = Task.CompletedTask;

    /// <summary>One bit for each of the last requests, set if the server has failed it. The newest is the lowest.</summary>
    private ulong _history;

    public bool HasFailures => _current is not null;

    /// <summary>Records a success.</summary>
    public void End()
    {
        // The checks keep successful requests from writing to memory that they all share.
        if (_current is not null) _current = null;
        if (_history != 0) _history <<= 1;
    }

    /// <summary>Other copies owe nothing to the failures of the former ones.</summary>
    public void Forget()
    {
        _current = null;
        _history = 0;
    }

    /// <param name="cause">Why the request has failed.</param>
    /// <param name="backend">The copy that was tried last.</param>
    /// <param name="isUnconnected">The copy did not take a TCP connection.</param>
    public void Extend(string cause, Backend? backend, bool isUnconnected = false)
    {
        var count = Math.Min((_current?.Count ?? 0) + 1, MinRepeats);
        var streak = new Streak(cause, backend, isUnconnected, count, Environment.TickCount64);
        _current = streak;
        if (cause != ClientFailure.ServerError && cause != Failure.Closed.Cause && cause != Failure.CutOff.Cause) return;

        _lastOfServer = streak;
        _history = (_history << 1) | 1;
    }

    /// <summary>One thread calls this, about once a second.</summary>
    public ClientFailure? Read() => ReadStreak() ?? ReadRelapses();

    private static ClientFailure Describe(Streak streak) => new(streak.Cause, streak.Backend?.Address.TaskId, streak.Backend?.Authority);

    private ClientFailure? ReadRelapses()
    {
        if (_lastOfServer is not { } last || Environment.TickCount64 - last.LastAt > MaxRelapseAgeMilliseconds) return null;

        var history = _history;
        var relapses = BitOperations.PopCount(history & ~(history >> 1));
        return relapses >= MinRelapses ? Describe(last) with { IsPartial = true } : null;
    }

    private ClientFailure? ReadStreak()
    {
        if (_current is not { } streak || Environment.TickCount64 - streak.LastAt > MaxAgeMilliseconds) return null;
        if (streak is { IsUnconnected: true, Backend: { } backend } && _probe.IsCompleted) _probe = Probe(streak, backend);

        var isCertain = streak.IsUnconnected || streak.Cause == Failure.OutOfReach.Cause || streak.Cause == Failure.BadAnswer.Cause;
        if (!isCertain && streak.Count < MinRepeats) return null;

        return Describe(streak);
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
