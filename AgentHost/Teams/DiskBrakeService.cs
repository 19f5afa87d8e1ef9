using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Carries out <see cref="DiskBrake"/>. A team stays paused until <see cref="TeamDiskService"/> has judged the disk.</summary>
internal sealed partial class DiskBrakeService(
    TeamLimits teams, TeamDiskMeter meter, TeamDiskSettings settings, TimeProvider time, ILogger<DiskBrakeService> log) : BackgroundService
{
    private static readonly TimeSpan WaitWithoutTeams = TimeSpan.FromMilliseconds(100);

    private readonly DiskBrake _brake = new();
    private readonly ConcurrentDictionary<string, bool> _paused = new();
    private readonly SemaphoreSlim _alarms = new(0);
    private Dictionary<ContainerId, long> _written = [];
    private long _countedAt = time.GetTimestamp();

    /// <summary>The names of the teams' cgroups.</summary>
    public ICollection<string> Paused => _paused.Keys;

    /// <summary>Returns true as soon as the disk has fallen to a level of the brake, or false after the timeout.</summary>
    public Task<bool> WaitForAlarm(TimeSpan timeout, CancellationToken cancel) => _alarms.WaitAsync(timeout, cancel);

    public void Resume(string team)
    {
        lock (_paused)
        {
            if (_paused.TryRemove(team, out _)) teams.SetPaused(team, false);
        }
    }

    public override void Dispose()
    {
        base.Dispose();
        _alarms.Dispose();
    }

    /// <summary>The watch has a thread of its own, because a busy pool would delay it.</summary>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        Task.Factory.StartNew(() => Watch(stoppingToken), stoppingToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    /// <summary>The kernel counts a page when it becomes dirty, and adds the bytes of an ended process to its parent's.</summary>
    private static long WrittenBy(int process) => (long)(ControlText.Of(ControlFileStore.Read($"/proc/{process}/io"), "write_bytes:") ?? 0);

    private void Watch(CancellationToken stop)
    {
        var wait = TimeSpan.Zero;
        while (!stop.WaitHandle.WaitOne(wait)) wait = teams.Running.Any() ? TryLook() : WaitWithoutTeams;

        foreach (var team in Paused) Resume(team);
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
        var sinceCount = time.GetElapsedTime(_countedAt);
        if (_brake.Note(disk.Free, disk.Headroom))
        {
            var writers = CountWrites().Where(team => DiskBrake.IsTooFast(team.Sum(), sinceCount, disk.Free));
            foreach (var team in writers) Pause(team.Key, disk);
            _alarms.Release();
        }
        else if (sinceCount >= settings.Interval)
        {
            CountWrites();
        }

        return _brake.WaitAt(disk.Free);
    }

    /// <summary>Returns the bytes that each team's containers have written since the last call.</summary>
    private ILookup<string, long> CountWrites()
    {
        var former = _written;
        var running = teams.Running.ToList();
        _written = running.ToDictionary(one => one.Id, one => teams.ProcessesOf(one).Sum(WrittenBy));
        _countedAt = time.GetTimestamp();
        return running.ToLookup(one => one.Mark.Cgroup, one => Math.Max(0, _written[one.Id] - former.GetValueOrDefault(one.Id)));
    }

    private void Pause(string team, DiskState disk)
    {
        lock (_paused)
        {
            if (!_paused.TryAdd(team, true)) return;

            teams.SetPaused(team, true);
        }

        LogPaused(log, team, disk.Free >> 20);
    }

    [LoggerMessage(7866, LogLevel.Warning, "The team in the cgroup {Team} writes fast, and pauses while its use of the disk is measured: "
        + "{Megabytes} MB are free")]
    private static partial void LogPaused(ILogger log, string team, long megabytes);
}
