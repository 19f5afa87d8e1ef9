namespace MesosOrleans.Http;

/// <summary>Checks one dependency on demand. All callers share one check, and none waits long for a dependency that hangs.</summary>
/// <param name="check">Returns why the dependency cannot be used, or null.</param>
/// <param name="unanswered">The reason when the check throws or is late. Exceptions go only to the log: callers are anonymous.</param>
/// <param name="time">Measures the intervals.</param>
/// <param name="log">Receives the first exception of each outage.</param>
public sealed partial class ReadinessProbe(Func<Task<string?>> check, string unanswered, TimeProvider time, ILogger log)
{
    /// <summary>The shortest time between the starts of two checks.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    /// <summary>A check that takes longer counts as failed.</summary>
    public static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    /// <summary>A check that still hangs is replaced after this time, because its connection may never answer.</summary>
    public static readonly TimeSpan AbandonTimeout = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private (Task Check, Task<string?> Answer, long StartedAt)? _last;
    private bool _isFailing;

    /// <summary>Why the dependency cannot be used, or null if it can.</summary>
    public Task<string?> GetProblem()
    {
        lock (_gate)
        {
            if (_last is not { } last || time.GetElapsedTime(last.StartedAt) >= (last.Check.IsCompleted ? Interval : AbandonTimeout))
            {
                // A driver may block before its first await.
                var running = Task.Run(check);
                _last = last = (running, Await(running), time.GetTimestamp());
            }

            return last.Answer;
        }
    }

    private async Task<string?> Await(Task<string?> running)
    {
        try
        {
            var problem = await running.WaitAsync(AnswerTimeout, time);
            _isFailing = false;
            return problem;
        }
        catch (Exception e)
        {
            if (!Interlocked.Exchange(ref _isFailing, true))
            {
                LogFailed(log, unanswered, e.Message);
            }

            return unanswered;
        }
    }

    [LoggerMessage(4090, LogLevel.Warning, "The silo is not ready: {Reason} ({Detail})")]
    private static partial void LogFailed(ILogger log, string reason, string detail);
}
