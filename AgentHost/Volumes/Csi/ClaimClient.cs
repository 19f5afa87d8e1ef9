using MesosOrleans.ExternalVolumes;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>Asks the masters about claims.</summary>
internal sealed partial class ClaimClient(Func<AgentSession?> session, TimeProvider time, ILogger<ClaimClient> log)
{
    /// <summary>A predecessor that is just unmounting needs a moment. After this the task fails, so its owner sees the holder.</summary>
    private static readonly TimeSpan HolderTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);

    /// <summary>Null while the agent has no session.</summary>
    public Epoch? Epoch => session()?.MachineLine?.Epoch;

    /// <summary>Waits without a limit while the masters cannot decide (invariant 8).</summary>
    /// <exception cref="VolumeException">Another task holds the volume.</exception>
    public async Task Take(CsiClaim claim, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        string? reason = null;
        while (true)
        {
            var answer = await Ask(ClaimChange.Take, claim).WaitAsync(cancel);
            if (answer.Outcome == ClaimOutcome.Done) return;

            var isOverdue = answer.Outcome == ClaimOutcome.Held && time.GetElapsedTime(began) > HolderTimeout;
            if (isOverdue || answer.Outcome == ClaimOutcome.Ended) throw new VolumeException(answer.Reason);

            if (answer.Reason != reason) LogWaiting(log, claim.Holder, claim.Volume, answer.Reason);
            reason = answer.Reason;
            await Task.Delay(RetryPause, time, cancel);
        }
    }

    /// <exception cref="VolumeException">The masters have not confirmed it.</exception>
    public async Task GiveBack(CsiClaim claim)
    {
        var answer = await Ask(ClaimChange.GiveBack, claim);
        if (answer.Outcome != ClaimOutcome.Done) throw new VolumeException(answer.Reason);
    }

    public async Task<ClaimAnswer> Ask(ClaimChange change, CsiClaim claim)
    {
        try
        {
            if (session()?.MachineLine is not var (masters, slave, epoch)) return new(ClaimOutcome.Undecided, "the agent has no session");

            return await masters.ChangeClaim(slave, epoch, change, claim);
        }
        catch (Exception e)
        {
            // Whatever has failed on the way or in a silo, the outcome is unknown, and every change may be repeated.
            return new(ClaimOutcome.Undecided, $"the masters do not answer ({e.Message})");
        }
    }

    [LoggerMessage(7850, LogLevel.Information, "{Holder} waits for the external volume {Volume}: {Reason}")]
    private static partial void LogWaiting(ILogger log, string holder, string volume, string reason);
}
