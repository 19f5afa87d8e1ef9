using System.Diagnostics.Metrics;

namespace MesosOrleans.AgentHost.Telemetry;

/// <summary>Counts what fails in an agent's check-ins, secrets and container networks. The agent's log has each cause.</summary>
internal sealed class FailureInstruments
{
    public const string MeterName = "MesosOrleans.Agent.Failures";

    public FailureInstruments(IMeterFactory meters)
    {
        var meter = meters.Create(MeterName);
        CheckIns = Create("joins.failed_check_ins", "Check-ins that failed. A joined agent renews its certificate by checking in.");
        SecretDeliveries = Create("secrets.failed_deliveries", "Tasks whose secrets could not be kept in --secrets_dir.");
        NetworkAttachments = Create("networks.failed_attachments", "Containers that did not start because of a network or a host port.");
        NetworkReleases = Create("networks.failed_releases", "Failed attempts to release a container's addresses and host ports.");
        NetworkRepairs = Create("networks.failed_repairs", "Failed attempts to check or restore the firewall rules and bridges.");

        Counter<long> Create(string name, string description)
        {
            var counter = meter.CreateCounter<long>(name, null, description);

            // Prometheus sees a series rise only if it has seen it before.
            counter.Add(0);
            return counter;
        }
    }

    public Counter<long> CheckIns { get; }

    public Counter<long> SecretDeliveries { get; }

    public Counter<long> NetworkAttachments { get; }

    public Counter<long> NetworkReleases { get; }

    public Counter<long> NetworkRepairs { get; }
}
