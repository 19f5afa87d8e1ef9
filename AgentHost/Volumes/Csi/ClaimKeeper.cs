using MesosOrleans.AgentHost.Executors;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Sessions;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>
/// Tells the masters of the claims in use, with each new session and regularly. A restored registry so learns the claims that it lacks,
/// and the agent learns of a claim that a person has released.
/// </summary>
internal sealed partial class ClaimKeeper(
    CsiUseTable uses, CsiMounter mounter, ClaimClient claims, ContainerRunsService containers, TimeProvider time, ILogger<ClaimKeeper> log)
    : BackgroundService
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1), Interval = TimeSpan.FromSeconds(15);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Tick, time);
        Epoch? reportedIn = null;
        var reportedAt = time.GetTimestamp();
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (claims.Epoch is not { } epoch) continue;
            if (epoch == reportedIn && time.GetElapsedTime(reportedAt) < Interval) continue;

            var isReported = await ReportAll().WaitAsync(stoppingToken);
            if (isReported && epoch != reportedIn) isReported = await GiveBackStale().WaitAsync(stoppingToken);

            reportedIn = isReported ? epoch : null;
            reportedAt = time.GetTimestamp();
        }
    }

    /// <summary>Returns false if the masters have not answered.</summary>
    private async Task<bool> ReportAll()
    {
        foreach (var use in uses.Where(use => use.Record.Step != CsiStep.Claim))
        {
            if (use.IsEnded && mounter.IsVoid(use.Record)) continue;

            var answer = await claims.Ask(ClaimChange.Keep, use.Record.Claim);
            if (answer.Outcome == ClaimOutcome.Undecided) return false;
            if (answer.Outcome != ClaimOutcome.Ended || use.IsEnded) continue;

            // Another task may write already, so this one gets no grace period.
            LogKilling(log, use.Record.Claim.Holder, use.Volume, answer.Reason);
            containers.Kill(new(use.Record.Owner), TimeSpan.Zero);
        }

        return true;
    }

    /// <summary>
    /// A restored registry has claims that have ended since. A record here is written before its claim, and removed only after the
    /// unmount, so a claim of this agent without one is over.
    /// </summary>
    private async Task<bool> GiveBackStale()
    {
        var listed = await claims.Ask(ClaimChange.List, CsiClaim.None);
        foreach (var claim in listed.Claims.Where(claim => uses.Where(use => use.Record.Claim.Id == claim.Id) is []))
        {
            if ((await claims.Ask(ClaimChange.GiveBack, claim)).Outcome != ClaimOutcome.Done) return false;
        }

        return listed.Outcome == ClaimOutcome.Done;
    }

    [LoggerMessage(7855, LogLevel.Warning, "Killing {Holder}, which has the external volume {Volume}: {Reason}")]
    private static partial void LogKilling(ILogger log, string holder, string volume, string reason);
}
