using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>A container of the program, from the launch that succeeded (or a restart of the agent) to its end.</summary>
internal sealed class ExternalContainer : IContainer
{
    /// <summary>A wait that has not ended so soon after a destroy is ended itself (rule 18.12).</summary>
    private static readonly TimeSpan WaitGrace = TimeSpan.FromSeconds(3);

    /// <summary>What a program has started may put itself in order after its container's end.</summary>
    private static readonly TimeSpan LeftoverGrace = TimeSpan.FromSeconds(2);

    /// <summary>Who gives a task more, asks for more than a timer can take.</summary>
    private static readonly TimeSpan LongestGrace = TimeSpan.FromDays(30);

    private readonly ExternalContainerCallsClient _calls;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _destroyed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task<string?>? _destroy;
    private TimeSpan? _grace;
    private bool _isKept;
    private Task<ResourceStatistics>? _usage;

    public ExternalContainer(ExternalContainerCallsClient calls, TimeProvider time)
    {
        (_calls, _time) = (calls, time);
        Ended = Follow();
    }

    /// <summary>The grace period of a task that has no kill policy.</summary>
    public required TimeSpan DefaultGrace { get; init; }

    /// <summary>Its team's spawner has started it.</summary>
    public bool IsSpawned { get; init; }

    public IReadOnlyList<string> Addresses { get; set; } = [];

    public ContainerId Id => _calls.Container;

    /// <summary>The program alone knows it; it runs as far as the agent knows.</summary>
    public int? Pid => null;

    public Task<ContainerTermination> Ended { get; }

    /// <summary>Programs of Mesos's time know no grace, and end it at once.</summary>
    public void Kill(TimeSpan? grace = null) => _ = Destroy(grace > LongestGrace ? LongestGrace : grace ?? DefaultGrace);

    /// <summary>Programs of Mesos's time keep nothing, and are not asked.</summary>
    public async Task Release()
    {
        await Ended;
        if (_isKept) await Destroy(TimeSpan.Zero);
    }

    public async Task Update(Resources resources, ResourceLimits limits, CancellationToken cancel)
    {
        if (!Ended.IsCompleted) await _calls.Update(resources, limits, cancel);
    }

    /// <summary>However many ask, one call is under way.</summary>
    public Task<ResourceStatistics> Usage(CancellationToken cancel)
    {
        lock (_gate)
        {
            _usage = _usage is null or { IsCompleted: true } ? _calls.Usage() : _usage;
            return _usage.WaitAsync(cancel);
        }
    }

    /// <summary>A later one counts only if its grace is shorter.</summary>
    /// <returns>What went wrong; null if nothing did.</returns>
    private Task<string?> Destroy(TimeSpan grace)
    {
        lock (_gate)
        {
            if (_destroy is not null && _grace <= grace) return _destroy;
            _grace = grace;
            return _destroy = Begin();
        }

        async Task<string?> Begin()
        {
            // The caller decides, and does not wait for a program.
            await Task.Yield();
            var problem = await _calls.Destroy(grace);
            _destroyed.TrySetResult();
            return problem;
        }
    }

    private async Task<ContainerTermination> Follow()
    {
        using var enough = new CancellationTokenSource();
        var waiting = _calls.Wait(enough.Token);
        await Task.WhenAny(waiting, _destroyed.Task);
        if (!waiting.IsCompleted)
        {
            await Task.WhenAny(waiting, Task.Delay(WaitGrace, _time, enough.Token));
            await enough.CancelAsync();
        }

        var (said, problem) = await waiting;
        _isKept = said?.Kept == true;
        var (destroy, isDestroyed) = Destroyed();
        var problems = new List<string>();
        if (problem is not null && !isDestroyed) problems.Add(problem);
        // Nobody can say any more when it ends, so it ends now.
        if (said is null) destroy = Destroy(TimeSpan.Zero);
        if (destroy is not null && await destroy is { } failure) problems.Add(failure);
        await _calls.EndLeftovers(LeftoverGrace);
        return ExternalEnd.Of(said, isDestroyed, problems);
    }

    /// <summary>The destroy that is under way or over, and whether it was that which ended the container: one that was only asked to end tells itself how it did.</summary>
    private (Task<string?>? Destroy, bool IsOurs) Destroyed()
    {
        lock (_gate)
        {
            return (_destroy, _destroy is not null && !(_isKept && _grace > TimeSpan.Zero));
        }
    }
}
