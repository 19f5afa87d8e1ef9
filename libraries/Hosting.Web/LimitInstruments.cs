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
        RefusedConnections = meter.CreateCounter<long>("limits.refused_connections", null, "Connections refused by --max_open_per_client.");
        RefusedRequests = meter.CreateCounter<long>(
            "limits.refused_requests", null, "HTTP requests refused for their size or by --max_open_per_client.");
        RefusedSecrets = meter.CreateCounter<long>(
            "limits.refused_secrets", null, "Failed HTTP logins at an agent. A silo counts its own as master.authentication_failures.");
    }

    public Counter<long> RefusedConnections { get; }

    public Counter<long> RefusedRequests { get; }

    public Counter<long> RefusedSecrets { get; }
}
