using MesosOrleans.Audit;

namespace MesosOrleans.Silo.Audit;

/// <summary>Stores this silo's audit entries as they come, and once more before the silo leaves its cluster.</summary>
internal sealed partial class AuditService(AuditLog audit, TimeProvider time, ILogger<AuditService> log)
    : BackgroundService, IHostedLifecycleService
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1), LastFlushTimeout = TimeSpan.FromSeconds(2);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(LastFlushTimeout, time);
        await audit.Flush(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var isFailing = false;
        while (true)
        {
            await audit.AwaitEntries(stoppingToken);
            try
            {
                await audit.Flush(stoppingToken);
                isFailing = false;
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                if (!isFailing) LogWaiting(log, e.Message);

                isFailing = true;
                await Task.Delay(RetryPause, time, stoppingToken);
            }
        }
    }

    [LoggerMessage(7342, LogLevel.Warning, "Audit entries wait in memory until the registry takes them: {Reason}")]
    private static partial void LogWaiting(ILogger log, string reason);
}
