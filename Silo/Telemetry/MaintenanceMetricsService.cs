using MesosOrleans.Machines;
using MesosOrleans.Silo.Http;

namespace MesosOrleans.Silo.Telemetry;

/// <summary>Refreshes the <see cref="MaintenanceInstruments"/> on the leading silo, so that sums over silos are the cluster's.</summary>
internal sealed partial class MaintenanceMetricsService(
    IGrainFactory grains, Leadership leadership, MaintenanceInstruments instruments, TimeProvider time,
    ILogger<MaintenanceMetricsService> log) : BackgroundService
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(Period, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await leadership.Refresh(Period).WaitAsync(stoppingToken);
                instruments.View = leadership.Elected ? await grains.Machines().Read(brief: true).WaitAsync(stoppingToken) : new();
            }
            catch (Exception e)
            {
                LogFailed(log, e.Message);
            }
        }
    }

    [LoggerMessage(4612, LogLevel.Debug, "The metrics of machines keep their last values: {Reason}")]
    private static partial void LogFailed(ILogger log, string reason);
}
