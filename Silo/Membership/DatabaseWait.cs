using System.Diagnostics;
using System.Runtime.InteropServices;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;
using MesosOrleans.Storage;

namespace MesosOrleans.Silo.Membership;

/// <summary>Lets a silo start before its database. The host does not exist yet, so the wait has its own log and signal handlers.</summary>
internal static partial class DatabaseWait
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan LogInterval = TimeSpan.FromSeconds(10);

    /// <summary>Repeats <paramref name="open"/> while its failure can pass by itself.</summary>
    /// <exception cref="OperationCanceledException"><paramref name="stop"/> was cancelled, which SIGTERM and SIGINT also do.</exception>
    public static async Task<T> Until<T>(Func<CancellationToken, Task<T>> open, FlagValues flags, CancellationTokenSource stop)
    {
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        (string Reason, long At) logged = ("", 0);
        while (true)
        {
            try
            {
                return await open(stop.Token);
            }
            catch (ClusterDatabaseException e) when (e.InnerException is { } cause && PostgresErrors.IsTransient(cause))
            {
                if (e.Message != logged.Reason || Stopwatch.GetElapsedTime(logged.At) >= LogInterval)
                {
                    logged = (e.Message, Stopwatch.GetTimestamp());
                    Report(flags, e.Message);
                }
            }

            await Task.Delay(RetryInterval, stop.Token);
        }

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            _ = stop.CancelAsync();
        }
    }

    private static void Report(FlagValues flags, string reason)
    {
        using var services = new ServiceCollection().AddLogging(logging => logging.AddProcessLog(flags, "silo")).BuildServiceProvider();
        // The container does not own the provider, and the host opens the same file later.
        using var file = services.GetRequiredService<ILoggerProvider>();
        LogWaiting(services.GetRequiredService<ILogger<ClusterDatabase>>(), reason);
    }

    [LoggerMessage(4220, LogLevel.Warning, "Waiting for the cluster database. {Reason}")]
    private static partial void LogWaiting(ILogger logger, string reason);
}
