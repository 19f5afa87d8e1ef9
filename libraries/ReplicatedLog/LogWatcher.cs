using Microsoft.Extensions.Logging;

namespace MesosOrleans.Log;

/// <summary>
/// Makes every silo a witness of the log, because the registrar may recover on any silo after a failover of PostgreSQL. It polls the
/// replicas, saves what it saw, resumes replicas that have moved, and logs why when they cannot resume.
/// </summary>
internal sealed partial class LogWatcher : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly LogWitnessFile? _file;
    private readonly ILogger _log;
    private readonly Task _watching;
    private bool _isSaveFailing;

    /// <exception cref="Storage.StoreException">The witness file in the work directory is damaged.</exception>
    public LogWatcher(IReadOnlyList<string> configured, Func<string, ILogReplica> open, string? workDir, TimeProvider time, ILogger log)
    {
        var options = new QuorumRepairOptions { Time = time, Resumed = names => LogResumed(log, names) };
        _log = log;
        _file = workDir is null ? null : new LogWitnessFile(workDir, options.Witness);
        _file?.Load();
        Directory = new LogDirectory(configured, open) { Options = options };
        _watching = Task.Run(() => Watch(time));
    }

    /// <summary>The directory that shares this watcher's witness.</summary>
    public LogDirectory Directory { get; }

    public async ValueTask DisposeAsync()
    {
        if (_stop.IsCancellationRequested)
            return;

        await _stop.CancelAsync();
        await _watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Save();
        _stop.Dispose();
    }

    private async Task Watch(TimeProvider time)
    {
        using var timer = new PeriodicTimer(QuorumRepairOptions.WatchInterval, time);
        string? logged = null;
        while (await timer.WaitForNextTickAsync(_stop.Token))
        {
            try
            {
                await Directory.Repair.Resume(_stop.Token);
                logged = null;
            }
            catch (Exception problem) when (!_stop.IsCancellationRequested)
            {
                if (problem.Message != logged)
                    LogCannotResume(_log, problem.Message);
                logged = problem.Message;
            }

            Save();
        }
    }

    private void Save()
    {
        try
        {
            _file?.Save();
            _isSaveFailing = false;
        }
        catch (Exception problem) when (problem is IOException or UnauthorizedAccessException)
        {
            if (!_isSaveFailing)
                LogCannotSave(_log, problem.Message);
            _isSaveFailing = true;
        }
    }

    [LoggerMessage(503, LogLevel.Warning,
        "The registry's log resumes after a failover or restore of {Replicas}. No replica or silo has shown that an entry is missing")]
    private static partial void LogResumed(ILogger log, IReadOnlyList<string> replicas);

    [LoggerMessage(504, LogLevel.Error, "The registry's log cannot resume: {Reason}")]
    private static partial void LogCannotResume(ILogger log, string reason);

    [LoggerMessage(505, LogLevel.Warning,
        "The silo cannot save the log's progress, so it may miss a restored backup after a restart: {Reason}")]
    private static partial void LogCannotSave(ILogger log, string reason);
}
