using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Http;

/// <summary>One entry of <c>statistics.json</c> (Mesos 0.19 <c>src/slave/monitor.cpp</c>).</summary>
internal sealed record MonitorDocument(
    [property: JsonPropertyName("executor_id")] string ExecutorId,
    [property: JsonPropertyName("executor_name")] string ExecutorName,
    [property: JsonPropertyName("framework_id")] string FrameworkId,
    [property: JsonPropertyName("source")] string Source,
    [property: JsonPropertyName("statistics")] StatisticsDocument Statistics)
{
    /// <summary>Null, and then left out, where the document is that of 0.19.</summary>
    [JsonPropertyName("container_id")]
    public string? ContainerId { get; init; }

    [JsonPropertyName("status")]
    public JsonNode? Status { get; init; }

    /// <summary>As <c>/containers</c> has it.</summary>
    public static MonitorDocument WithContainer(ContainerUsage usage, ContainerStatus? status) => Of(usage) with
    {
        ContainerId = usage.Spec.Id.Value,
        Status = JsonNode.Parse(ContainerStatusCodec.Instance.ToJson(status ?? new() { ContainerId = usage.Spec.Id }, Dialect.V1)),
    };

    public static MonitorDocument Of(ContainerUsage usage)
    {
        var (spec, statistics) = (usage.Spec, usage.Statistics);
        return new MonitorDocument(spec.ExecutorId.Value, spec.ExecutorName, spec.FrameworkId.Value, spec.Source, new StatisticsDocument
        {
            CpusLimit = statistics.CpusLimit,
            CpusNrPeriods = statistics.CpusNrPeriods,
            CpusNrThrottled = statistics.CpusNrThrottled,
            CpusSystemTimeSecs = statistics.CpusSystemTimeSecs,
            CpusThrottledTimeSecs = statistics.CpusThrottledTimeSecs,
            CpusUserTimeSecs = statistics.CpusUserTimeSecs,
            DiskLimitBytes = statistics.DiskLimitBytes,
            DiskUsedBytes = statistics.DiskUsedBytes,
            MemAnonBytes = statistics.MemAnonBytes,
            MemFileBytes = statistics.MemFileBytes,
            MemLimitBytes = statistics.MemLimitBytes,
            MemMappedFileBytes = statistics.MemMappedFileBytes,
            MemRssBytes = statistics.MemRssBytes,
            MemTotalBytes = statistics.MemTotalBytes,
            MemSoftLimitBytes = statistics.MemSoftLimitBytes,
            MemCacheBytes = statistics.MemCacheBytes,
            MemSwapBytes = statistics.MemSwapBytes,
            MemUnevictableBytes = statistics.MemUnevictableBytes,
            CpusSoftLimit = statistics.CpusSoftLimit,
            Timestamp = statistics.Timestamp,
        });
    }
}

/// <summary>The statistics of one container; what nobody measures is not there.</summary>
internal sealed record StatisticsDocument
{
    [JsonPropertyName("cpus_limit")]
    public double? CpusLimit { get; init; }

    [JsonPropertyName("cpus_nr_periods")]
    public uint? CpusNrPeriods { get; init; }

    [JsonPropertyName("cpus_nr_throttled")]
    public uint? CpusNrThrottled { get; init; }

    [JsonPropertyName("cpus_system_time_secs")]
    public double? CpusSystemTimeSecs { get; init; }

    [JsonPropertyName("cpus_throttled_time_secs")]
    public double? CpusThrottledTimeSecs { get; init; }

    [JsonPropertyName("cpus_user_time_secs")]
    public double? CpusUserTimeSecs { get; init; }

    [JsonPropertyName("disk_limit_bytes")]
    public ulong? DiskLimitBytes { get; init; }

    [JsonPropertyName("disk_used_bytes")]
    public ulong? DiskUsedBytes { get; init; }

    [JsonPropertyName("mem_anon_bytes")]
    public ulong? MemAnonBytes { get; init; }

    [JsonPropertyName("mem_file_bytes")]
    public ulong? MemFileBytes { get; init; }

    [JsonPropertyName("mem_limit_bytes")]
    public ulong? MemLimitBytes { get; init; }

    [JsonPropertyName("mem_mapped_file_bytes")]
    public ulong? MemMappedFileBytes { get; init; }

    [JsonPropertyName("mem_rss_bytes")]
    public ulong? MemRssBytes { get; init; }

    [JsonPropertyName("mem_total_bytes")]
    public ulong? MemTotalBytes { get; init; }

    [JsonPropertyName("mem_soft_limit_bytes")]
    public ulong? MemSoftLimitBytes { get; init; }

    [JsonPropertyName("mem_cache_bytes")]
    public ulong? MemCacheBytes { get; init; }

    [JsonPropertyName("mem_swap_bytes")]
    public ulong? MemSwapBytes { get; init; }

    [JsonPropertyName("mem_unevictable_bytes")]
    public ulong? MemUnevictableBytes { get; init; }

    [JsonPropertyName("cpus_soft_limit")]
    public double? CpusSoftLimit { get; init; }

    [JsonPropertyName("timestamp")]
    public double Timestamp { get; init; }
}

/// <summary>The reflection-free JSON of these.</summary>
[JsonSourceGenerationOptions(DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(MonitorDocument[]))]
internal sealed partial class MonitorJson : JsonSerializerContext
{
    public static MonitorJson Readable { get; } = new(new(JsonAnswer.Options()) { DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull });
}
