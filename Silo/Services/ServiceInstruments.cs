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

        void Load(string name, string what, Func<ServiceScheduler, double?> read) =>
            meter.CreateObservableGauge("services." + name, () => Scheduler is { Snapshot: not null } one ? read(one) ?? 0 : 0, null, what);

        Load("queued_inputs", "Requests and events that wait for the scheduler.", one => one.Load.WaitingRequests + one.WaitingInputs);
        Load("turn_seconds", "How long the scheduler's last turn took to decide.", one => one.Load.TurnTime.TotalSeconds);
        Load("turn_deferred", "Steps that the last turn left to the next.", one => one.Load.DeferredSteps);
        Load("checks_open", "The scheduler's checks that run or wait for a slot.", one => one.OpenChecks);
        Load("deployments_kept", "Running and remembered deployments.", one => one.Snapshot?.Deployments.Count);
        Load("events_kept", "Events that the scheduler keeps for streams.", one => one.Snapshot?.EventCount);
        foreach (var pool in SharedPool.All)
        {
            Load($"used_{pool.Name}", $"The {pool.Unit} in use, of {pool.Capacity}.", one => one.Load.Used?[pool]);
        }
    }

    public ServiceScheduler? Scheduler { get; set; }
}
