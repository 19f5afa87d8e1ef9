using System.Diagnostics.Metrics;
using MesosOrleans.Metrics;
using MesosOrleans.Protocol;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Services;

/// <summary>Only the scheduler's silo counts anything, so sums over silos are the cluster's.</summary>
internal sealed class ServiceInstruments
{
    public ServiceInstruments(IMeterFactory meters)
    {
        var meter = meters.Create(MasterInstruments.MeterName);
        void Gauge(string name, string what, Func<ServiceStatus, long> count) => meter.CreateObservableGauge(
            "services." + name, () => Scheduler?.Snapshot?.Services.Values.Sum(service => count(service.Status)) ?? 0, null, what);

        Gauge("defined", "Services.", _ => 1);
        Gauge("deploying", "Services with a deployment under way.", service => service.DeploymentId is null ? 0 : 1);
        Gauge("copies_wanted", "Copies that services should have.", service => service.Wanted);
        Gauge("copies_running", "Copies that run.", service => service.Tasks.Count(task => task.State == TaskState.Running));
        Gauge("copies_unhealthy", "Copies that fail a health check.", service => service.Tasks.Count(task => task.Healthy == false));
        Gauge("copies_waiting", "Copies that wait for an offer or a backoff.", service => service.Queue?.Count ?? 0);
    }

    public ServiceScheduler? Scheduler { get; set; }
}
