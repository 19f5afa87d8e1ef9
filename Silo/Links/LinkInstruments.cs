using System.Diagnostics.Metrics;

namespace MesosOrleans.Silo.Links;

/// <summary>Counts the agents' links to this silo.</summary>
internal sealed class LinkInstruments
{
    public const string MeterName = "MesosOrleans.Links";

    public LinkInstruments(IMeterFactory meters, Func<int> countOpen)
    {
        var meter = meters.Create(MeterName);
        meter.CreateObservableGauge("links.open", countOpen, null, "Links that agents have open to this silo.");
        Opened = meter.CreateCounter<long>("links.opened", null, "Links that agents have opened to this silo. It rests while all is well.");
        Refused = meter.CreateCounter<long>("links.refused", null, "Requests for a link that this silo refused.");
        Moved = meter.CreateCounter<long>("links.rebalanced", null, "Agents that this silo asked to move to a silo with fewer links.");

        // Prometheus sees a series rise only if it has seen it before.
        Opened.Add(0);
        Refused.Add(0);
        Moved.Add(0);
    }

    public Counter<long> Opened { get; }

    public Counter<long> Refused { get; }

    public Counter<long> Moved { get; }
}
