using System.Diagnostics.Metrics;

namespace MesosOrleans.Web;

/// <summary>What a silo or an agent has refused because it was too much.</summary>
internal sealed class LimitInstruments
{
    /// <summary>The meter that OpenTelemetry collects.</summary>
    public const string MeterName = "MesosOrleans.Limits";

    public LimitInstruments(IMeterFactory meters)
    {
        var meter = meters.Create(MeterName);
        RefusedConnections = meter.CreateCounter<long>("limits.refused_connections", null, "Connections of an address that has as many as --max_open_per_client allows.");
        RefusedRequests = meter.CreateCounter<long>("limits.refused_requests", null, "HTTP requests that were too large, or of a principal that has as many as --max_open_per_client allows.");
        RefusedSecrets = meter.CreateCounter<long>("limits.refused_secrets", null, "HTTP requests to an agent that showed a wrong secret or an unknown principal; a silo counts them as master.authentication_failures.");
    }

    public Counter<long> RefusedConnections { get; }

    public Counter<long> RefusedRequests { get; }

    public Counter<long> RefusedSecrets { get; }
}
