using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Partitions;

/// <summary>The registrar's part in outages of agents. Every call is harmless to repeat.</summary>
[Alias("mesos.IRetentionGrain")]
public interface IRetentionGrain : IGrainWithStringKey
{
    /// <summary>The slave's record, confirmed by a quorum.</summary>
    [Alias("ReadRetention")]
    Task<SlaveRetention> ReadRetention(SlaveId slave);

    /// <summary>Applies <see cref="RetentionRules.Update"/>, and answers with the stored record.</summary>
    [Alias("UpdateRetention")]
    Task<AdmitAnswer> UpdateRetention(SlaveId slave, SlaveRetention holdings, DateTimeOffset? endsOutage);

    /// <summary>Applies <see cref="RetentionRules.TimeOut"/>. The caller removes the slave unless the answer has an outage.</summary>
    [Alias("MarkUnreachable")]
    Task<AdmitAnswer> MarkUnreachable(SlaveId slave, Guid activation, SlaveRetention? holdings);

    /// <summary>The registrar calls <see cref="ISlaveTimeoutGrain.TimeOut"/> when the rate limit allows it.</summary>
    [Alias("QueueRemoval")]
    Task QueueRemoval(SlaveId slave);
}

internal static class RetentionGrains
{
    public static IRetentionGrain Retention(this IGrainFactory grains) => grains.Registrar().AsReference<IRetentionGrain>();
}
