using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Carries out <see cref="DiskBrake"/>. A team stays paused until <see cref="TeamDiskService"/> has judged the disk.</summary>
internal sealed partial class DiskBrakeService(
    TeamLimits teams, TeamDiskMeter meter, TeamDiskSettings settings, TimeProvider time, ILogger<DiskBrakeService> log) : BackgroundService
{
    private static readonly TimeSpan WaitWithoutTeams = TimeSpan.FromMilliseconds(100);

    private readonly DiskBrake _brake = new();
    private readonly SemaphoreSlim _alarms = new(0);
    private Dictionary<ContainerId, DiskWork> _work = [];
    private (long At, long Free, bool IsAtLevel)? _lastCount;

    /// <summary>Returns true as soon as the disk has fallen to a level of the brake, or false after the timeout.</summary>
    public Task<bool> WaitForAlarm(TimeSpan timeout, CancellationToken cancel) => _alarms.WaitAsync(timeout, cancel);

    public override void Dispose()
    {
        base.Dispose();
        _alarms.Dispose();
    }

    /// <summary>The watch has a thread of its own, because a busy pool would delay it.</summary>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.Factory.StartNew(() => Watch(stoppingToken), stoppingToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>The kernel adds the counts of an ended process to its parent's.</summary>
    private static DiskWork WorkOf(int process)
    {
        var written = ControlText.Of(ControlFileStore.Read($"/proc/{process}/io"), "write_bytes:") ?? 0;
        var stat = ProcessStatStore.Read(process);
        return new((long)written, (stat?.SystemTicks + stat?.ReapedSystemTicks) ?? 0);
    }

    private void Watch(CancellationToken stop)
    {
        var wait = TimeSpan.Zero;
        while (!stop.WaitHandle.WaitOne(wait)) wait = teams.HasRecovered && teams.Running.Any() ? TryLook() : WaitWithoutTeams;
    }

    private TimeSpan TryLook()
    {
        try
        {
            return Look();
        }
        catch (IOException)
        {
            // TeamDiskService reports a disk that does not tell.
            return settings.Interval;
        }
    }

    private TimeSpan Look()
    {
        var disk = meter.Describe(DiskUsageStore.Used(settings.WorkDirectory));
        var isReached = _brake.Note(disk.Free, disk.Headroom);
        if (_lastCount is not var (at, freeThen, wasAtLevel))
        {
            Count(disk);
        }
        else if (isReached)
        {
            var within = time.GetElapsedTime(at);
            var chosen = DiskBrake.Choose(Count(disk, isAtLevel: true), freeThen - disk.Free, within, disk.Free, keepsFalling: wasAtLevel);
            foreach (var team in chosen.Except(teams.FindPaused())) Pause(team, disk);
            _alarms.Release();
        }
        else if (time.GetElapsedTime(at) >= settings.Interval || disk.Free > freeThen + (disk.Headroom / 10))
        {
            // Room that was freed would hide how much is taken afterwards.
            Count(disk);
        }

        return _brake.WaitAt(disk.Free);
    }

    /// <summary>Returns what each team has done since the last call.</summary>
    private Dictionary<string, DiskWork> Count(DiskState disk, bool isAtLevel = false)
    {
        var former = _work;
        var running = teams.Running.ToList();
        _work = running.ToDictionary(one => one.Id, one => DiskWork.Sum(teams.ProcessesOf(one).Select(WorkOf)));
        _lastCount = (time.GetTimestamp(), disk.Free, isAtLevel);

        var byTeam = running.GroupBy(one => one.Mark.Cgroup, one => _work[one.Id].Since(former.GetValueOrDefault(one.Id)));
        return byTeam.ToDictionary(team => team.Key, DiskWork.Sum);
    }

    private void Pause(string team, DiskState disk)
    {
        teams.SetPaused(team, true);
        LogPaused(log, team, disk.Free >> 20);
    }

    [LoggerMessage(7866, LogLevel.Warning, "The team in the cgroup {Team} writes fast, and pauses while its use of the disk is measured: "
        + "{Megabytes} MB are free")]
    private static partial void LogPaused(ILogger log, string team, long megabytes);
}
