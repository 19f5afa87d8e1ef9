namespace MesosOrleans.Authentication;

/// <summary>
/// Back pressure at a gateway: while much work waits for the silo's threads, the calls of clients wait in their <c>GatewayLane</c>s, and those go on one after the other. Else each step of
/// everything, an append to the log too, would queue behind all that was read, and run out of time. One for all connections of a silo.
/// </summary>
/// <param name="pending">How many work items wait for a thread.</param>
/// <param name="time">Times <see cref="WaitMax"/> and <see cref="PartsMax"/>.</param>
public sealed class Turnstile(Func<long> pending, TimeProvider time)
{
    /// <summary>Some tens of milliseconds of work.</summary>
    public const int PendingMax = 500;

    /// <summary>More work items than one call brings.</summary>
    public const int PendingOfCalm = 8;

    /// <summary>So many go on for one <see cref="PassPart"/>. One read of a connection that many share may bring thousands, and all that they begin would live through several collections.</summary>
    public const int MessagesMax = 64;

    /// <summary>A silo that is busy with work of its own must still hear that its agents live.</summary>
    public static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    /// <summary>No part of a round begins to wait later after its first: so all of it is on its way after ten seconds.</summary>
    public static readonly TimeSpan PartsMax = TimeSpan.FromSeconds(8);

    /// <summary>Longer than it takes to catch up after a collection.</summary>
    public static readonly TimeSpan JamAfter = TimeSpan.FromMilliseconds(500);

    /// <summary>A jam that new work does not cause must not stop that for good.</summary>
    public static readonly TimeSpan JamWaitMax = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private Task _last = Task.CompletedTask;
    private long? _closedAt;
    private long _passedAt;

    /// <summary>Work of several calls waits for the threads, though perhaps not so much that others are held up here.</summary>
    public bool IsBusy => pending() > PendingOfCalm;

    /// <summary>Some wait, and none has gone on at once for <see cref="JamAfter"/>: more comes than the silo can do. Who is about to ask clients for more work should wait for <see cref="JamEnd"/>.</summary>
    public bool IsJammed
    {
        get
        {
            lock (_gate)
            {
                return !_last.IsCompleted && _closedAt is { } since && time.GetElapsedTime(since) >= JamAfter;
            }
        }
    }

    /// <summary>Leaves the threads alone for an instant of their own, the system's, time.</summary>
    internal Func<Task> Rest { get; init; } = static () => Task.Delay(TimeSpan.FromMilliseconds(1), TimeProvider.System);

    /// <summary>Whether calls may go on at once: unless the silo is behind or others wait already.</summary>
    public bool TryPass()
    {
        lock (_gate)
        {
            var isOpen = _last.IsCompleted && pending() <= PendingMax;
            _closedAt = isOpen ? null : _closedAt;
            return isOpen;
        }
    }

    /// <summary>Ends when calls of a connection may go on.</summary>
    public Task Pass()
    {
        lock (_gate)
        {
            if (TryPass())
            {
                return Task.CompletedTask;
            }

            // A silence ends a jam too.
            if (_closedAt is null || (_last.IsCompleted && time.GetElapsedTime(Volatile.Read(ref _passedAt)) >= JamAfter))
            {
                _closedAt = time.GetTimestamp();
            }

            return _last = Wait(_last, time.GetTimestamp());
        }
    }

    /// <summary>The same for a part of a round, which is all that waited of one connection at one moment. False: the rest is not to wait, since waiting did not help the silo, or has lasted long enough.</summary>
    /// <param name="beganAt">Timestamp of the round's beginning.</param>
    public async Task<bool> PassPart(long beganAt)
    {
        var since = time.GetTimestamp();
        await Pass();
        return time.GetElapsedTime(since) < WaitMax && time.GetElapsedTime(beganAt) < PartsMax;
    }

    /// <summary>Ends when it is not jammed; else with the caller's first turn after <see cref="JamWaitMax"/>.</summary>
    public async Task JamEnd()
    {
        var since = time.GetTimestamp();
        while (IsJammed && time.GetElapsedTime(since) < JamWaitMax)
        {
            await Pass();
        }
    }

    private async Task Wait(Task before, long since)
    {
        await before;
        for (var (former, now) = (0L, long.MaxValue); now > PendingMax && time.GetElapsedTime(since) < WaitMax; (former, now) = (now, pending()))
        {
            if (now == former)
            {
                // The work lies with a thread that does not run. Others take it over only while the common queue is empty, so this must stay out of it.
                await Rest();
            }
            else
            {
                // To the end of the threads' queue, behind what the one before has brought.
                await Task.Yield();
            }
        }

        Volatile.Write(ref _passedAt, time.GetTimestamp());
    }
}
