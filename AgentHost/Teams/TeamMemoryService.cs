using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Quota;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Tells the masters what memory each team uses here, and learns its quota and whether a task must end. Without the masters,
/// the last ceilings stay.
/// </summary>
internal sealed partial class TeamMemoryService(
    TeamLimits teams, AgentService agent, ContainerRunsService runs, TimeProvider time, ILogger<TeamMemoryService> log)
    : BackgroundService
{
    private static readonly TimeSpan Tick = TimeSpan.FromSeconds(1), QuietInterval = TimeSpan.FromSeconds(10);

    private ImmutableArray<TeamUse> _sent = [];
    private ImmutableArray<TeamShare> _shares = [];
    private long _sentAt;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Tick, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await Report().WaitAsync(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                LogNotReported(log, e.Message);
            }
        }
    }

    private async Task Report()
    {
        var running = teams.MeasureMemory();
        var ended = _sent.Where(use => use.Used > 0).ExceptBy(running.Select(use => use.Cgroup), use => use.Cgroup);
        ImmutableArray<TeamUse> uses = [.. running, .. ended.Select(use => new TeamUse(use.Cgroup, 0, 0))];
        if (uses.IsEmpty || !IsDue(uses) || agent.Session?.MachineLine is not var (masters, slave, epoch)) return;

        (_sent, _sentAt) = (uses, time.GetTimestamp());
        _shares = await masters.ShareMemory(slave, epoch, uses);
        foreach (var share in _shares)
        {
            teams.Apply(share);
            if (share.MustShed) await Shed(share);
        }
    }

    /// <summary>A team that bursts under a quota is reported at once, and so is the end of its burst.</summary>
    private bool IsDue(ImmutableArray<TeamUse> uses) => time.GetElapsedTime(_sentAt) >= QuietInterval
        || uses.Concat(_sent).Any(use => use.Used > use.Requested && !_shares.Any(one => one.Cgroup == use.Cgroup && one.Limit is null));

    private async Task Shed(TeamShare share)
    {
        if (teams.FindFurthestAbove(share.Cgroup) is not { } largest) return;

        runs.Limit(largest, string.Create(
            CultureInfo.InvariantCulture,
            $"Memory limit exceeded: its team uses more than its quota of {share.Limit}MB, and this task is furthest above its mem"));

        // The next report must not count it any more.
        if (runs.Find(largest) is { } container) await container.Ended.WaitAsync(QuietInterval, time);
    }

    [LoggerMessage(7861, LogLevel.Debug, "The teams' memory was not reported: {Reason}")]
    private static partial void LogNotReported(ILogger log, string reason);
}
