using System.Collections.Frozen;

namespace MesosOrleans.Metrics;

/// <summary>Of which keys of Mesos the meaning is not quite the same, and why; all others are the same.</summary>
public static class MetricRemarks
{
    private const string OfTheAskedSilo = "of the silo that is asked, not of the cluster";

    /// <summary>Key to remark.</summary>
    public static readonly FrozenDictionary<string, string> ByKey = new Dictionary<string, string>(StringComparer.Ordinal)
    {
        ["master/uptime_secs"] = OfTheAskedSilo,
        ["master/elected"] = OfTheAskedSilo + ", so it identifies the leader",
        ["master/event_queue_size"] = "work items that wait for a thread, summed over all silos",
        ["master/dropped_messages"] = "messages of an ended session, or beyond a queue of 10,000; a standby silo drops none",
        ["master/messages_status_update_acknowledgement"] = "all acknowledgements, because each passes through the masters",
        ["master/slaves_inactive"] = "any slave whose agent does not answer",
        ["master/invalid_status_update_acknowledgements"] = "acknowledgements for a disconnected agent are queued, and count as valid",
        ["registrar/registry_size_bytes"] = "the size in Mesos's encoding, which differs from the stored size",
        ["registrar/state_fetch_ms"] = "the last recovery of the log",
        ["registrar/state_store_ms"] = "the last append to the log",
        ["scheduler/event_queue_size"] = "absent, because the SDK serves no HTTP",
    }.ToFrozenDictionary(StringComparer.Ordinal);
}
