namespace MesosOrleans.Frameworks;

/// <summary>What is kept of the framework in grain storage: of several activations it tells who is the newest.</summary>
public sealed partial class FrameworkGrain
{
    /// <summary>Launches wait at most this long for the cluster database; after that, overrulings wait on their own.</summary>
    private static readonly TimeSpan OverruleTimeout = TimeSpan.FromSeconds(1);

    private readonly DeferredOverrulings _deferredOverrulings = new();
    private Task _looking = Task.CompletedTask;
    private bool _isCopyDue = true;

    internal async Task Persist(Action<FrameworkState> change, bool copiesToLog = false)
    {
        _downtime.ThrowIfDatabaseDown();
        try
        {
            change(_state.State);
            await _state.Write();
            if (copiesToLog)
            {
                _isCopyDue = false;
                await _state.CopyToLog();
            }
        }
        catch
        {
            // The state in memory has stepped already and is not to be trusted.
            DeactivateOnIdle();
            throw;
        }
    }

    /// <summary>Runs beside the grain's requests, so that a database that hangs holds up no launch.</summary>
    private void BeginLookAtRecord()
    {
        if (_looking.IsCompleted && !_downtime.IsDatabaseDown)
        {
            _looking = LookAtRecord();
        }
    }

    /// <summary>Another activation may have had the scheduler meanwhile and ended the framework; or it has none, and would end the framework when its time is over, if nobody wrote again.</summary>
    private async Task LookAtRecord()
    {
        var wasCopying = false;
        try
        {
            var overrulings = _deferredOverrulings.Snapshot();
            if (!await IsNewest())
            {
                return;
            }

            foreach (var (slave, call) in _deferredOverrulings.Release(overrulings, _machine))
            {
                _slaves.To(slave).Add(call);
            }

            if (_isCopyDue)
            {
                (wasCopying, _isCopyDue) = (true, false);
                await _state.CopyToLog();
            }
        }
        catch (Exception e)
        {
            _isCopyDue |= wasCopying;
            LogFailed(_log, Id.Value, "look at its record", e);
        }
    }

    /// <summary>False: another activation has written the record since, and this one ends.</summary>
    private async Task<bool> IsNewest()
    {
        if (await _state.IsNewest())
        {
            return true;
        }

        LogSuperseded(_log, Id.Value);
        DeactivateOnIdle();
        return false;
    }
}
