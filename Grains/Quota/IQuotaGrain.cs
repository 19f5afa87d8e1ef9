using System.Collections.Immutable;

namespace MesosOrleans.Quota;

/// <summary>The allocator's quota. Callers get it from <see cref="QuotaGrains.FindQuota"/>.</summary>
[Alias("mesos.IQuotaGrain")]
internal interface IQuotaGrain : IGrainWithStringKey
{
    [Alias("ReadQuotas")]
    Task<ImmutableDictionary<string, RoleQuota>> ReadQuotas();

    [Alias("ReadUsage")]
    Task<UsageReport> ReadUsage();

    /// <summary>Returns null once the log has the change.</summary>
    [Alias("UpdateQuota")]
    Task<QuotaRefusal?> UpdateQuota(QuotaUpdate update);
}

internal static class QuotaGrains
{
    public const string NeedsUpgrade = "quota needs every silo to be upgraded from 0.1.0";

    /// <summary>Null while a 0.1.0 silo hosts the allocator.</summary>
    public static async Task<IQuotaGrain?> FindQuota(this IGrainFactory grains) =>
        (await grains.Allocator().ReadOrders()).KeepsQuota ? grains.Allocator().AsReference<IQuotaGrain>() : null;
}
