using MesosOrleans.Http;
using MesosOrleans.Silo.Web;

namespace MesosOrleans.Silo;

/// <summary>As soon as the silo is calm, looks at the overview once: so that the first person need not wait for code that never ran.</summary>
internal sealed partial class WarmUpService(
    SiloFacts silo, SiloAddresses addresses, WebOptions web, TimeProvider time, IHostApplicationLifetime lifetime,
    ILogger<WarmUpService> log) : BackgroundService
{
    /// <summary>Agents and frameworks that have waited for this silo come first.</summary>
    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(2);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = lifetime.ApplicationStarted.Register(started.SetResult);
        await started.Task.WaitAsync(stoppingToken);
        await Calm(stoppingToken);
        if (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            // This service hears of it only after Orleans has stopped.
            return;
        }

        try
        {
            using var client = new HttpClient(web.Tls?.Handler() ?? new SocketsHttpHandler());
            using var page = await client.GetAsync(new Uri($"{silo.Scheme}://{addresses.Local}:{addresses.Http}/ui"), stoppingToken);
        }
        // Whatever it is, a time-out too: it must not end the silo.
        catch (Exception e) when (!stoppingToken.IsCancellationRequested)
        {
            LogFailed(log, e);
        }
    }

    /// <summary>Ends after a rest in which less than a fifth of a processor was used: a busy silo on a busy machine may get little more.</summary>
    private async Task Calm(CancellationToken cancel)
    {
        TimeSpan before;
        do
        {
            before = Environment.CpuUsage.TotalTime;
            await Task.Delay(Rest, time, cancel);
        }
        while (Environment.CpuUsage.TotalTime - before > Rest / 5);
    }

    [LoggerMessage(4202, LogLevel.Information, "The overview could not be looked at; the first look at it takes longer")]
    private static partial void LogFailed(ILogger log, Exception reason);
}
