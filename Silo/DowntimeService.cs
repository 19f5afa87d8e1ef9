using MesosOrleans.Storage;

namespace MesosOrleans.Silo;

/// <summary>Probes the registrar and the cluster database, and adds each outage to <see cref="MasterDowntime"/>.</summary>
internal sealed partial class DowntimeService(
    MasterDowntime downtime, IGrainFactory grains, IHostApplicationLifetime lifetime, TimeProvider time, ILogger<DowntimeService> log,
    ClusterStore? database = null) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    /// <summary>A probe that is slower than <see cref="Period"/> already counts as downtime; after this it is replaced.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(5);

    private volatile bool _isRegistrarDown;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var (registrar, cluster) = (Task.CompletedTask, Task.CompletedTask);
        while (true)
        {
            var began = time.GetTimestamp();
            await Task.Delay(Period, time, stoppingToken);
            var elapsed = time.GetElapsedTime(began);
            // A silo that was paused could not answer either.
            if (!registrar.IsCompleted || !cluster.IsCompleted || _isRegistrarDown || downtime.IsDatabaseDown || elapsed > Period * 2)
            {
                downtime.Add(elapsed);
            }

            if (lifetime.ApplicationStarted.IsCancellationRequested && !lifetime.ApplicationStopping.IsCancellationRequested)
            {
                registrar = registrar.IsCompleted ? ProbeRegistrar() : registrar;
                cluster = cluster.IsCompleted && database is not null ? ProbeDatabase(database) : cluster;
            }
        }
    }

    private async Task ProbeRegistrar() =>
        _isRegistrarDown = await IsDown("registrar", _isRegistrarDown, () => grains.Registrar().Trouble());

    private async Task ProbeDatabase(ClusterStore cluster) => downtime.IsDatabaseDown = await IsDown(
        "cluster database", downtime.IsDatabaseDown, async () => await cluster.Read(CancellationToken.None) is null ? "it is empty" : null);

    private async Task<bool> IsDown(string what, bool wasDown, Func<Task<string?>> probe)
    {
        string? problem;
        try
        {
            problem = await probe().WaitAsync(ProbeTimeout, time);
        }
        catch (Exception e)
        {
            problem = e.Message;
        }

        if (problem is not null && !wasDown)
        {
            LogDown(log, what, problem);
        }
        else if (problem is null && wasDown)
        {
            LogBack(log, what);
        }

        return problem is not null;
    }

    [LoggerMessage(110, LogLevel.Warning, "The {What} is unavailable, so the timeouts of agents and frameworks are paused: {Reason}")]
    private static partial void LogDown(ILogger log, string what, string reason);

    [LoggerMessage(111, LogLevel.Information, "The {What} is available again")]
    private static partial void LogBack(ILogger log, string what);
}
