using MesosOrleans.Frameworks;
using MesosOrleans.Sessions;
using Microsoft.Extensions.Logging;
using static MesosOrleans.Slaves.SlaveLog;

namespace MesosOrleans.Slaves;

/// <summary>Reports a slave's ledger to the allocator, makes the offers that come back, and rescinds those that time out.</summary>
internal sealed class LedgerReporter(
    SlaveGrain grain, SlaveChannels channels, PoolClient pool, OfferDeadlines deadlines, TimeProvider time, ILogger log)
{
    private static readonly TimeSpan UsageReportDelay = TimeSpan.FromMilliseconds(500);

    private Task _usageReport = Task.CompletedTask;
    private IGrainTimer? _offerTimer;

    public Pump Reports => field ??= new(ReportToAllocator, time, e => LogFailed(log, grain.Id.Value, "report to the allocator", e));

    public Task LastReport { get; private set; } = Task.CompletedTask;

    public void ReportIfDue()
    {
        if (!grain.Machine!.IsLedgerTold)
        {
            Reports.Raise();
        }
        else if (grain.Machine.HasEndedOffer && _usageReport.IsCompleted)
        {
            _usageReport = ReportUsageLater();
        }
    }

    public void WatchNewOffers()
    {
        foreach (var (_, fact) in grain.Effects.Facts)
        {
            deadlines.Made(((SlaveFact.Offered)fact).Offer.Id, time.GetUtcNow());
        }

        WatchOffers();
    }

    /// <summary>A used-up offer changes only listings and quota checks, so it waits for a report that is needed anyway.</summary>
    private async Task ReportUsageLater()
    {
        await Task.Delay(UsageReportDelay, time);
        if (grain.Machine!.HasEndedOffer)
        {
            Reports.Raise();
        }
    }

    private async Task ReportToAllocator()
    {
        if (!grain.Lifecycle.MayReportLedger)
        {
            return;
        }

        // The answer is no reason to send what is held meanwhile: this report does not tell what that has freed.
        var (report, held) = (grain.Machine!.ReportLedger(), channels.TakeHeld());
        var reporting = pool.ReportLedger(report);
        LastReport = reporting;
        var grants = await reporting;
        if (!grants.IsDefaultOrEmpty && !Reports.IsStopped)
        {
            grain.Machine.Offer(report, grants.AsSpan(), grain.Effects);
            WatchNewOffers();
            grain.CarryOut();
        }

        foreach (var framework in held)
        {
            channels.Frameworks.Find(framework)?.Release();
        }
    }

    /// <summary>One timer for the offer that is due next; those that are answered by then cost one tick.</summary>
    private void WatchOffers()
    {
        if (_offerTimer is null && deadlines.Next is { } due)
        {
            var wait = due - time.GetUtcNow();
            _offerTimer = grain.RegisterGrainTimer(
                WithdrawOffers, new GrainTimerCreationOptions(wait > TimeSpan.Zero ? wait : TimeSpan.Zero, Timeout.InfiniteTimeSpan));
        }
    }

    private Task WithdrawOffers(CancellationToken cancel)
    {
        while (deadlines.TryTake(time.GetUtcNow(), out var offer))
        {
            grain.Machine?.Rescind(offer, grain.Effects);
        }

        _offerTimer?.Dispose();
        _offerTimer = null;
        WatchOffers();
        grain.CarryOut();
        return Task.CompletedTask;
    }
}
