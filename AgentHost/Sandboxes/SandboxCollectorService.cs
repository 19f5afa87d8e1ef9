using System.Threading.Channels;
using MesosOrleans.AgentHost.Containerizers.Mesos;

namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>What the collection of sandboxes depends on.</summary>
/// <param name="WorkDirectory">Full path; everything that is scheduled lies below it.</param>
/// <param name="Delay"><c>--gc_delay</c>.</param>
/// <param name="Headroom"><c>--gc_disk_headroom</c>.</param>
/// <param name="DiskWatchInterval"><c>--disk_watch_interval</c>.</param>
internal sealed record CollectorSettings(string WorkDirectory, TimeSpan Delay, decimal Headroom, TimeSpan DiskWatchInterval)
{
    /// <summary>So many paths are kept in memory, two for a task; a survey is made at most once for so many that go.</summary>
    public int Held { get; init; } = 4096;

    /// <summary>Root deletes whatever the modes are, and must not change modes in a tree that a task controls.</summary>
    public bool IsRoot { get; init; } = Environment.IsPrivilegedProcess;
}

/// <summary>
/// Carries a <see cref="GcSchedule"/> out. A directory is moved away first, under the lock, so that whoever unschedules one has it whole or finds its
/// place empty; then <c>rm</c> deletes what was moved, which follows no link even if somebody puts one there meanwhile, and leaves what is mounted there alone.
/// </summary>
internal sealed partial class SandboxCollectorService(
    CollectorSettings settings, ProgramClient programs, Func<string, decimal> diskUsed, TimeProvider time, ILogger<SandboxCollectorService> log)
    : BackgroundService, IGarbageCollector
{
    private const UnixFileMode OwnersOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>So many are taken at a time: tasks wait to start and end while they are moved.</summary>
    private const int Batch = 256;

    /// <summary>Marks what was moved straight into the work directory, because a full disk had no room for the trash directory.</summary>
    private const string LooseTrashSuffix = ".mesos-gc";

    private readonly Lock _gate = new();
    private readonly GcSchedule _schedule = new(settings.Delay, settings.Headroom, settings.Held);
    private readonly Channel<bool> _earlier = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
    private readonly string _trash = Path.Combine(settings.WorkDirectory, "gc");
    private DateTimeOffset _nextLook = DateTimeOffset.MaxValue;
    private DateTimeOffset _nextSurvey = DateTimeOffset.MinValue;

    public void Schedule(string path, DateTimeOffset modified)
    {
        lock (_gate)
        {
            try
            {
                // So that the age is known to a survey, of this process or the next.
                Directory.SetLastWriteTimeUtc(path, modified.UtcDateTime);
            }
            catch (IOException e) when (e is FileNotFoundException or DirectoryNotFoundException)
            {
                // A task that was refused has no sandbox.
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                LogCannotTouch(log, path, e.Message);
            }

            _schedule.Schedule(path, modified);
            if (_schedule.NextDue < _nextLook)
            {
                _earlier.Writer.TryWrite(true);
            }
        }
    }

    public void Unschedule(string path)
    {
        lock (_gate)
        {
            // Every second level ("runs", "executors") is never scheduled, so it would be in use for ever.
            for (var used = path; used?.Length > settings.WorkDirectory.Length; used = Path.GetDirectoryName(Path.GetDirectoryName(used)))
            {
                _schedule.Unschedule(used);
            }
        }
    }

    public void Inherit()
    {
        lock (_gate)
        {
            _schedule.Inherit();
        }

        _earlier.Writer.TryWrite(true);
    }

    public void Wake() => _earlier.Writer.TryWrite(true);

    /// <summary>How many paths are in memory: of directories that wait for their end, and of those in use.</summary>
    public (int Scheduled, int InUse) Paths
    {
        get
        {
            lock (_gate)
            {
                return (_schedule.Count, _schedule.InUse);
            }
        }
    }

    /// <summary>The age at which a sandbox is deleted, by the disk's usage at the last collection.</summary>
    public TimeSpan AllowedAge { get; private set; }

    public long Removed { get; private set; }

    public long Failures { get; private set; }

    protected override async Task ExecuteAsync(CancellationToken stop)
    {
        try
        {
            // What a former agent has moved away and did not get to delete.
            await Empty(stop);
            while (true)
            {
                await Collect(stop);
                await Survey(stop);
                await Wait(stop);
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return;
        }
    }

    /// <summary>Goes through the sandboxes on the disk, if one that is not held may be old enough. What is, goes on the way, so one survey is enough however many they are.</summary>
    private async Task Survey(CancellationToken stop)
    {
        var (used, now) = (Used(), time.GetUtcNow());
        lock (_gate)
        {
            if (now < _nextSurvey || !_schedule.BeginSurvey(_schedule.AllowedAge(used), now))
            {
                return;
            }
        }

        using var batches = SandboxStore.Survey(settings.WorkDirectory, (path, reason) => LogCannotSurvey(log, path, reason)).Chunk(Batch).GetEnumerator();

        // Not on a thread of the pool, which a slow disk might hold for seconds.
        while (await Task.Factory.StartNew(batches.MoveNext, stop, TaskCreationOptions.LongRunning, TaskScheduler.Default))
        {
            lock (_gate)
            {
                Array.ForEach(batches.Current, found => _schedule.Found(found.Path, found.Modified));
            }

            await Collect(stop);
        }

        lock (_gate)
        {
            _schedule.EndSurvey();
        }

        _nextSurvey = time.GetUtcNow() + settings.DiskWatchInterval;
    }

    private async Task Collect(CancellationToken stop)
    {
        var (used, now, moved) = (Used(), time.GetUtcNow(), 0);
        IReadOnlyList<string> taken;
        do
        {
            var bin = Path.Combine(_trash, Guid.NewGuid().ToString("N"));
            lock (_gate)
            {
                taken = _schedule.TakeOlderThan(_schedule.AllowedAge(used), now, Batch);
                moved += Move(taken, bin);
            }

            if (taken.Count > 0)
            {
                await Empty(stop);
            }
        }
        while (taken.Count >= Batch);

        (AllowedAge, Removed) = (_schedule.AllowedAge(used), Removed + moved);
        if (moved > 0)
        {
            LogCollected(log, moved, used);
        }
    }

    private decimal Used()
    {
        try
        {
            return diskUsed(settings.WorkDirectory);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            LogNoUsage(log, e.Message);
            return 0;
        }
    }

    private int Move(IReadOnlyList<string> paths, string bin)
    {
        var moved = 0;
        foreach (var path in paths)
        {
            try
            {
                var hasBin = DiskSpace.TryWrite(() =>
                {
                    Directory.CreateDirectory(_trash, OwnersOnly);
                    Directory.CreateDirectory(bin, OwnersOnly);
                });

                // Only root may move a directory that its task has made read-only.
                if (!settings.IsRoot && Directory.Exists(path)) File.SetUnixFileMode(path, OwnersOnly);

                Directory.Move(path, hasBin
                    ? Path.Combine(bin, moved.ToString(System.Globalization.CultureInfo.InvariantCulture))
                    : Path.Combine(settings.WorkDirectory, $"{Guid.NewGuid():N}{LooseTrashSuffix}"));
                moved++;
            }
            catch (IOException e) when (DiskSpace.IsFullError(e))
            {
                // Deleting the others makes room, and the next survey finds this one again.
                _schedule.Inherit();
            }
            catch (DirectoryNotFoundException)
            {
                // It went with one that it was in.
                continue;
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // As in Mesos it is forgotten; a survey may find it again.
                LogCannotDelete(log, path, e.Message);
                Failures++;
            }
        }

        return moved;
    }

    private async Task Empty(CancellationToken stop)
    {
        var work = settings.WorkDirectory;
        var loose = Directory.Exists(work) ? Directory.GetDirectories(work, "*" + LooseTrashSuffix) : [];
        if (loose.Length == 0 && !Directory.Exists(_trash))
        {
            return;
        }

        var said = AgentDirectories.PrepareToolLog(Path.Combine(work, "gc.stderr"));
        string[] remove = ["rm", "-rf", "--one-file-system", "--", .. loose, _trash];
        var failure = await programs.Run(remove, work, "/dev/null", said, stop);
        if (failure is not null && !await RemoveAgain(remove, [.. loose, _trash], stop))
        {
            LogCannotDelete(log, _trash, $"{failure}, see {said}");
            Failures++;
        }
        else
        {
            File.Delete(said);
        }
    }

    /// <summary>On a full disk the first attempt may fail to create its error file. Tools such as Go leave read-only trees.</summary>
    private async Task<bool> RemoveAgain(string[] remove, string[] trees, CancellationToken stop)
    {
        var work = settings.WorkDirectory;
        if (!settings.IsRoot)
        {
            // Files keep their modes, because one may be a hard link to a file elsewhere.
            string[] unlock = ["find", .. trees, "-xdev", "-type", "d", "!", "-perm", "-u=rwx", "-exec", "chmod", "u+rwx", "{}", ";"];
            await programs.Run(unlock, work, "/dev/null", "/dev/null", stop);
        }

        return await programs.Run(remove, work, "/dev/null", "/dev/null", stop) is null;
    }

    private async Task Wait(CancellationToken stop)
    {
        using var woken = CancellationTokenSource.CreateLinkedTokenSource(stop);
        TimeSpan pause;
        lock (_gate)
        {
            var now = time.GetUtcNow();
            var untilDue = _schedule.NextDue is { } due ? due - now : TimeSpan.MaxValue;
            pause = untilDue < TimeSpan.Zero ? TimeSpan.Zero : untilDue < settings.DiskWatchInterval ? untilDue : settings.DiskWatchInterval;
            _nextLook = now + pause;
        }

        var alarm = Task.Delay(pause, time, woken.Token);
        if (time.GetUtcNow() < _nextLook)
        {
            await Task.WhenAny(alarm, _earlier.Reader.WaitToReadAsync(woken.Token).AsTask());
        }

        await woken.CancelAsync();
        stop.ThrowIfCancellationRequested();
        _earlier.Reader.TryRead(out _);
    }
}
