using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;

namespace MesosOrleans.Quota;

/// <summary>Keeps the allocator's quota in step with the registry, and rescinds offers for it. Runs in the grain's turns.</summary>
internal sealed class QuotaKeeper(
    HierarchicalAllocator allocator, AllocatorIntake intake, RegistryRecordsClient registry, RecordCodec codec, IGrainFactory grains,
    MasterSettings settings, TimeProvider time) : IDisposable
{
    /// <summary>After this the caller has timed out, and its update must not take effect much later.</summary>
    private static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(10);

    /// <summary>A replaced allocator may have stored an update, so the records are read again now and then.</summary>
    private static readonly TimeSpan ReloadInterval = TimeSpan.FromSeconds(30);

    private readonly SemaphoreSlim _turn = new(1);
    private DateTimeOffset _reloadAt;
    private bool _isLoaded;

    public QuotaAudit Audit { get; } = new(allocator, intake);

    public MemoryPools Memory { get; } = new();

    public UsageReport MeasureUsage() => Memory.AddTo(allocator.MeasureUsage(), time.GetUtcNow());

    public void Dispose() => _turn.Dispose();

    public Task EnsureLoaded() => _isLoaded ? Task.CompletedTask : InTurn(Load);

    public Task<QuotaRefusal?> Update(QuotaUpdate update) => InTurn(async () =>
    {
        var records = await Load();
        await RunAudit();
        if (QuotaRules.Validate(allocator.Quotas, update, MeasureUsage(), settings) is { } refusal)
        {
            return refusal;
        }

        var after = QuotaRules.Apply(allocator.Quotas, update);
        var writes = codec.Replace(records, RecordKinds.Quota, after).Where(write => update.Quotas.ContainsKey(write.Key));
        // A write that fails may have been stored all the same.
        _reloadAt = default;
        if (!await registry.Write([.. writes]))
        {
            throw new InvalidOperationException("another allocator changed the same quota; try again");
        }

        allocator.SetQuotas(after);
        return null;
    });

    /// <summary>Runs about once a second.</summary>
    public async Task Maintain()
    {
        await RescindOffers(allocator.PlanRescinds());
        if (time.GetUtcNow() >= _reloadAt)
        {
            await InTurn(Load);
        }

        if (Audit.IsDue(time.GetUtcNow()))
        {
            await RunAudit();
        }
    }

    /// <summary>A slave that does not answer loses its offers with its grain, or is in the next plan.</summary>
    public async Task RescindOffers(IReadOnlyList<SlaveId> slaves)
    {
        foreach (var wave in slaves.Chunk(OfferPacing.WaveSize))
        {
            await Task.WhenAll(wave.Select(slave => grains.Slave(slave).RescindOffers()))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    private async Task RunAudit()
    {
        var known = Audit.Begin(time.GetUtcNow());
        Audit.Finish(known, await grains.Registrar().Read());
    }

    private async Task<RecordTable> Load()
    {
        var records = await registry.Read((RecordKinds.Quota.Name, null));
        allocator.SetQuotas(codec.GetAll(records, RecordKinds.Quota).ToImmutableDictionary());
        (_isLoaded, _reloadAt) = (true, time.GetUtcNow() + ReloadInterval);
        return records;
    }

    private async Task<T> InTurn<T>(Func<Task<T>> work)
    {
        if (!await _turn.WaitAsync(QueueTimeout))
        {
            throw new TimeoutException("the registry has not answered earlier quota requests; try again");
        }

        try
        {
            return await work();
        }
        finally
        {
            _turn.Release();
        }
    }
}
