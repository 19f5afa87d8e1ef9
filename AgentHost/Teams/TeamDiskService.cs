using System.Globalization;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Sandboxes;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Holds a team's containers to their <c>disk</c>, and carries out <see cref="DiskBlame"/>.</summary>
internal sealed partial class TeamDiskService(
    TeamLimits teams, TeamDiskMeter meter, TeamVolumes volumes, EndedSandboxes ended, DiskReserve reserve, TeamDiskSettings settings,
    DiskBrakeService brake, ContainerRunsService runs, IGarbageCollector collector, TimeProvider time, ILogger<TeamDiskService> log)
    : BackgroundService
{
    private readonly Lock _gate = new();
    private readonly DiskPressure _pressure = new();
    private (long At, decimal Used)? _lastLook;
    private decimal _excused;
    private DiskExcess? _killed;

    /// <summary>The used part of the disk, without what its largest team takes unasked.</summary>
    public decimal UsedByOthers()
    {
        lock (_gate)
        {
            var used = DiskUsageStore.Used(settings.WorkDirectory);
            var isDue = _lastLook is not var (at, usedThen)
                || time.GetElapsedTime(at) >= settings.Interval || Math.Abs(used - usedThen) > (1 - usedThen) / 10;
            var teamsWrite = teams.Running.Any() || !teams.Ended.IsEmpty;
            if (isDue || !teams.Ended.IsEmpty) Look(used, measuresRunning: isDue);
            return _pressure.Note(Math.Max(0, used - _excused), teamsWrite, time.GetElapsedTime(0));
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var tick = TimeSpan.FromSeconds(Math.Min(1, settings.Interval.TotalSeconds));
        while (true)
        {
            var isUrgent = await brake.WaitForAlarm(tick, stoppingToken) || brake.Paused.Count > 0;
            if (!isUrgent && !teams.Running.Any() && teams.Ended.IsEmpty && volumes.Stopped is null) continue;

            // A large sandbox may take seconds to measure.
            await Task.Factory.StartNew(() => TryLook(isUrgent), stoppingToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    private void TryLook(bool isUrgent)
    {
        lock (_gate)
        {
            var paused = brake.Paused;
            var killedBefore = _killed?.Container;
            if (isUrgent || paused.Count > 0) _lastLook = null;
            try
            {
                UsedByOthers();
            }
            catch (IOException e)
            {
                LogNotMeasured(log, e.Message);
            }

            // A container would write on while its kill is under way, so its team waits for one more look.
            var waiting = _killed?.Container != killedBefore ? _killed?.Team : null;
            foreach (var team in paused.Where(team => team != waiting)) brake.Resume(team);
        }
    }

    private void Look(decimal used, bool measuresRunning)
    {
        var disk = meter.Describe(used);
        var hasLargeOne = TakeEnded(disk);
        if (!measuresRunning && !hasLargeOne) return;

        var inUse = teams.Running.Select(one => one.Sandbox).ToHashSet();
        var blame = DiskBlame.Of([.. MeasureRunning(disk), .. ended.Read(disk, inUse)], disk.Free, disk.Headroom);
        foreach (var sandbox in blame.Deleted.Where(path => !ended.TryLeaveLogs(path, disk)))
            collector.Schedule(sandbox, DateTimeOffset.UnixEpoch);

        volumes.Stopped = blame.Stopped;
        _killed = blame.Killed;
        UseReserve(blame, disk);
        if (blame.Killed is { Container: { } container } killed)
        {
            runs.Limit(container, string.Create(
                CultureInfo.InvariantCulture,
                $"Disk usage is {killed.Bytes / 1024}KB above its disk and volumes, and the agent's disk is {used:0%} full: ask for more"));
        }

        _excused = disk.Total == 0 ? 0 : (decimal)blame.Excused / disk.Total;

        // The end of a killed task changes what is to be done, even if it frees nothing.
        _lastLook = blame.Killed is null ? (time.GetTimestamp(), used) : null;
    }

    private void UseReserve(DiskBlame blame, DiskState disk)
    {
        // A writer that still runs would take the room at once.
        var isNeeded = blame is { Stopped: not null, Killed: null, Deleted: [] } && disk.Free < DiskReserve.BytesOn(disk);
        if (isNeeded && reserve.Release()) LogReserveUsed(log, volumes.Fullest);

        if (!volumes.IsEmpty) reserve.Keep(disk);
        else if (!teams.Running.Any()) reserve.Release();
    }

    private bool TakeEnded(DiskState disk)
    {
        var hasLargeOne = false;
        while (teams.Ended.TryDequeue(out var container))
        {
            volumes.Note(container);
            hasLargeOne |= ended.Add(container, disk) >= EndedSandboxes.LargeBytes;
        }

        return hasLargeOne;
    }

    private IEnumerable<DiskExcess> MeasureRunning(DiskState disk)
    {
        var running = teams.Running.Select(container => (Container: container, Volumes: volumes.Note(container))).ToList();
        var overfull = volumes.Measure(disk);
        foreach (var (container, own) in running)
        {
            var hasLimit = HasLimit(container);
            var deleted = hasLimit || disk.IsGettingFull ? meter.DeletedBytesOf(teams.ProcessesOf(container)) : 0;
            var bytes = meter.OwnBytesOf(container, bytesPerFile: 0) + deleted;
            var allowed = container.AllowedBytes;
            if (hasLimit && bytes > allowed) runs.Limit(container.Id, $"Disk usage ({bytes / 1024}KB) exceeds quota ({allowed / 1024}KB)");
            if (disk.BytesPerFile > 0) bytes = meter.OwnBytesOf(container, disk.BytesPerFile) + deleted;

            // A shared volume counts once.
            var ofVolumes = own.Sum(directory => overfull.Remove(directory, out var volume) ? volume.Bytes : 0);
            yield return new(container.Mark.Cgroup, container.Id, Sandbox: null, Math.Max(0, bytes - allowed) + ofVolumes);
        }

        foreach (var idle in overfull.Values) yield return idle;
    }

    /// <summary>A pod's executor always has some disk. Its empty volumes are limited only if each container has some too.</summary>
    private bool HasLimit(TeamContainer container)
    {
        if (!container.Mark.RunsGroups) return container.AllowedBytes > 0;
        if (container.BytesOfEnded is null) return false;

        var nested = teams.Running.Where(one => one.Parent == container.Id).ToList();
        return nested is [_, ..] && nested.TrueForAll(HasLimit);
    }

    [LoggerMessage(7865, LogLevel.Warning, "The volume {Directory} has filled the disk, so the other teams get the agent's reserve")]
    private static partial void LogReserveUsed(ILogger log, string? directory);

    [LoggerMessage(7862, LogLevel.Warning, "The teams' use of the disk is unknown: {Reason}")]
    private static partial void LogNotMeasured(ILogger log, string reason);
}

/// <param name="WorkDirectory">A full path.</param>
/// <param name="Interval"><c>--container_disk_watch_interval</c>. A disk that fills fast is measured sooner.</param>
/// <param name="Headroom"><c>--gc_disk_headroom</c>.</param>
/// <param name="LogBytes">What a task's logs can take with the agent's own rotation.</param>
internal sealed record TeamDiskSettings(string WorkDirectory, TimeSpan Interval, decimal Headroom, long LogBytes);
