using System.Globalization;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Sandboxes;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Holds a team's containers to their <c>disk</c>, and carries out <see cref="DiskJudge"/>'s verdicts.</summary>
internal sealed partial class TeamDiskService(
    TeamLimits teams, TeamDiskMeter meter, TeamVolumes volumes, EndedSandboxes ended, DiskReserve reserve, TeamDiskSettings settings,
    DiskBrakeService brake, ContainerRunsService runs, IGarbageCollector collector, TimeProvider time, ILogger<TeamDiskService> log)
    : BackgroundService
{
    /// <summary>A kill that hangs must not pause a team for ever.</summary>
    private const int MaxBusyLooks = 10;

    private readonly Lock _gate = new();
    private readonly DiskJudge _judge = new();
    private readonly DiskPressure _pressure = new();
    private (long At, decimal Used)? _lastLook;
    private decimal _excused;

    /// <summary>To a new agent, whatever is on the disk is a rise that has not lasted yet.</summary>
    private bool _hasLooked;

    /// <summary>How many looks in a row have killed or deleted.</summary>
    private int _busyLooks;

    /// <summary>The used part of the disk, without what the teams that are to blame take unasked.</summary>
    public decimal UsedByOthers()
    {
        lock (_gate)
        {
            var used = DiskUsageStore.Used(settings.WorkDirectory);

            // Until the running containers are known, their bytes would be blamed on others.
            if (!teams.HasRecovered) return Directory.Exists(TeamDirectory.FolderIn(settings.WorkDirectory)) ? 0 : used;

            var isDue = _lastLook is not var (at, usedThen)
                || time.GetElapsedTime(at) >= settings.Interval || Math.Abs(used - usedThen) > (1 - usedThen) / 10;
            var teamsWrite = teams.Running.Any() || !teams.Ended.IsEmpty;
            if (!_hasLooked) _pressure.Note(0, teamsWrite, time.GetElapsedTime(0));

            _hasLooked = true;
            if (isDue || !teams.Ended.IsEmpty) Look(used, measuresRunning: isDue);
            return _pressure.Note(Math.Max(0, used - _excused), teamsWrite, time.GetElapsedTime(0));
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var tick = TimeSpan.FromSeconds(Math.Min(1, settings.Interval.TotalSeconds));
        while (true)
        {
            var isUrgent = await brake.WaitForAlarm(tick, stoppingToken) || teams.FindPaused() is not [];
            if (!isUrgent && !teams.Running.Any() && teams.Ended.IsEmpty && volumes.Stopped is []) continue;

            // A large sandbox may take seconds to measure.
            await Task.Factory.StartNew(() => TryLook(isUrgent), stoppingToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    private void TryLook(bool isUrgent)
    {
        lock (_gate)
        {
            var paused = teams.FindPaused();
            if (isUrgent || paused is not []) _lastLook = null;
            try
            {
                UsedByOthers();
            }
            catch (IOException e)
            {
                _busyLooks = 0;
                LogNotMeasured(log, e.Message);
            }

            // Kills and deletions take time, and a team that resumed before them would take the last room.
            if (_busyLooks is 0 or > MaxBusyLooks) paused.ForEach(team => teams.SetPaused(team, false));
        }
    }

    private void Look(decimal used, bool measuresRunning)
    {
        var disk = meter.Describe(used);
        var hasLargeOne = TakeEnded(disk);
        if (!measuresRunning && !hasLargeOne) return;

        var inUse = teams.Running.Select(one => one.Sandbox).ToHashSet();
        var verdicts = _judge.Judge([.. MeasureRunning(disk), .. ended.Read(disk, inUse)], disk);
        foreach (var sandbox in verdicts.SelectMany(one => one.Deleted).Where(path => !ended.TryLeaveLogs(path, disk)))
            collector.Schedule(sandbox, DateTimeOffset.UnixEpoch);

        volumes.Stopped = [.. verdicts.Where(one => one.IsStopped).Select(one => one.Team)];
        UseReserve(verdicts, disk);
        var killed = verdicts.Select(one => one.Killed).OfType<DiskExcess>().ToList();
        killed.ForEach(one => Kill(one, used));

        _excused = disk.Total == 0 ? 0 : (decimal)verdicts.Sum(one => one.Excused) / disk.Total;
        _busyLooks = verdicts.Exists(one => one.FreesRoom) ? _busyLooks + 1 : 0;

        // The end of a killed task changes what is to be done, even if it frees nothing.
        _lastLook = killed is [] ? (time.GetTimestamp(), used) : null;
    }

    private void Kill(DiskExcess excess, decimal used)
    {
        if (teams.Running.FirstOrDefault(one => one.Id == excess.Container) is not { } container) return;

        EndedSandboxes.Announce(container, excess.Own);
        runs.Limit(container.Id, string.Create(
            CultureInfo.InvariantCulture,
            $"Disk usage is {excess.Bytes / 1024}KB above its disk and volumes, and the agent's disk is {used:0%} full: ask for more"));
    }

    private void UseReserve(List<DiskBlame> verdicts, DiskState disk)
    {
        // A writer that still runs would take the room at once.
        var isNeeded = volumes.Stopped is not [] && !verdicts.Exists(one => one.FreesRoom) && disk.Free < DiskReserve.BytesOn(disk);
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
            yield return new(container.Mark.Cgroup, container.Id, Sandbox: null, Math.Max(0, bytes - allowed) + ofVolumes) { Own = bytes };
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
