namespace MesosOrleans.Authorization;

/// <summary>Every task of a team needs its <see cref="TeamAllowances"/>, so a silo reads them at most a few times a second.</summary>
internal sealed class TeamAllowanceStore(RoleGrantStore grants, IGrainFactory grains, TimeProvider time)
{
    private static readonly TimeSpan MaxAge = TimeSpan.FromMilliseconds(250), ReadTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private volatile TeamAllowances? _lastKnown;
    private Task _read = Task.CompletedTask;
    private long? _readAt;

    /// <summary>Returns null if the registry does not answer, and never has.</summary>
    public async Task<TeamAllowances?> ReadOrLastKnown()
    {
        await Refresh().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        return _lastKnown;
    }

    private Task Refresh()
    {
        lock (_gate)
        {
            if (!_read.IsCompleted || (_readAt is { } at && time.GetElapsedTime(at) < MaxAge)) return _read;

            // Many grains share the read, so it must not run in the turn of one.
            _read = Task.Run(Read).WaitAsync(ReadTimeout, time);
            _readAt = time.GetTimestamp();
            return _read;
        }
    }

    private async Task Read()
    {
        var ports = (await grants.Read()).OfPorts;
        _lastKnown = new(await grains.InternalAllocator().ReadQuotas(), ports);
    }
}
