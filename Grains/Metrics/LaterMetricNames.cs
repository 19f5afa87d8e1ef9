using System.Collections.Frozen;

namespace MesosOrleans.Metrics;

/// <summary>The keys of the master's <c>/metrics/snapshot</c> that Mesos added after 0.19, up to 1.11.</summary>
internal static class LaterMetricNames
{
    /// <summary>The keys that have an instrument of the same name.</summary>
    public static readonly FrozenSet<string> Keys = new[]
    {
        MetricNames.Each("master/", "frameworks_connected frameworks_disconnected operator_event_stream_subscribers "
            + "valid_executor_to_framework_messages invalid_executor_to_framework_messages"),
        MetricNames.Each("master/tasks_", "killing error dropped gone gone_by_operator"),
        MetricNames.Each("master/messages_", "decline_offers suppress_offers reconcile_operations executor_to_framework"),
        MetricNames.Each("master/slave_removals/reason_", "unhealthy unregistered"),
        MetricNames.Each("master/", "slaves_unreachable tasks_unreachable"),
        MetricNames.Each("master/slave_unreachable_", "scheduled completed canceled"),
        MetricNames.Each("registrar/log/", "recovered ensemble_size"),
    }.SelectMany(keys => keys).ToFrozenSet(StringComparer.Ordinal);

    private static readonly (string Key, string Source)[] Aliases =
    [
        ("master/slaves_connected", "master/slaves_active"),
        ("master/slaves_disconnected", "master/slaves_inactive"),
        ("master/event_queue_dispatches", "master/event_queue_size"),
        .. MetricNames.Scalars.Select(name => ($"allocator/mesos/resources/{name}/total", $"master/{name}_total")),
    ];

    /// <summary>The key of one series of an instrument whose tags are part of the key; null for other series.</summary>
    public static string? KeyOf(string instrument, IReadOnlyDictionary<string, object?> tags) => instrument switch
    {
        "master.open_operations" or "master.operation_ends" when tags.TryGetValue("type", out var type) =>
            $"{instrument}/{type}/{tags["state"]}",
        "master.task_ends" when tags.TryGetValue("state", out var state) => $"master/{state}/{tags["source"]}/{tags["reason"]}",
        "allocator.dominant_share" when tags.TryGetValue("role", out var role) => $"allocator/mesos/roles/{role}/shares/dominant",
        "allocator.offer_filters" when tags.TryGetValue("role", out var role) => $"allocator/mesos/offer_filters/roles/{role}/active",
        _ when instrument.StartsWith(QuotaInstruments.Prefix, StringComparison.Ordinal) && tags.TryGetValue("role", out var role) =>
            $"allocator/mesos/quota/roles/{role}/resources/{tags["name"]}/{instrument[QuotaInstruments.Prefix.Length..]}",
        _ => null,
    };

    public static bool IsShown(string key) => Keys.Contains(key)
        || key.StartsWith("allocator/mesos/", StringComparison.Ordinal)
        || key.StartsWith(FrameworkMetrics.Prefix, StringComparison.Ordinal)
        || key.StartsWith(FrameworkMetrics.PrincipalPrefix, StringComparison.Ordinal)
        || (key.StartsWith("master/task_", StringComparison.Ordinal) && key.Contains("/reason_", StringComparison.Ordinal));

    /// <summary>Adds the keys that follow from other values.</summary>
    public static void Derive(IReadOnlyDictionary<string, double> values, IDictionary<string, double> shown)
    {
        FrameworkMetrics.AddZeros(values.Keys, shown);
        foreach (var (key, source) in Aliases)
        {
            if (values.TryGetValue(source, out var value))
                shown[key] = value;
        }

        foreach (var name in MetricNames.Scalars)
        {
            if (values.TryGetValue($"master/{name}_used", out var used) && values.TryGetValue($"master/{name}_offered", out var offered))
                shown[$"allocator/mesos/resources/{name}/offered_or_allocated"] = Math.Round(used + offered, 3);
        }

        // Without the cluster's values, the number of GPUs is unknown and not 0.
        if (values.ContainsKey("master/cpus_total"))
        {
            var total = shown["master/gpus_total"] = values.GetValueOrDefault("master/resources_total/gpus");
            var used = shown["master/gpus_used"] = values.GetValueOrDefault("master/resources_used/gpus");
            shown["master/gpus_percent"] = total > 0 ? used / total : 0;
            OperationInstruments.Derive(values, shown);
        }
    }
}
