using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Storage;

namespace MesosOrleans.Allocation;

/// <summary>
/// Keeps weights, deactivations and drains as registry records. Silos of format version 1 keep them in grain storage instead, so this
/// imports what such a silo wrote, and leaves a copy there for a rolling upgrade or a downgrade.
/// </summary>
internal sealed class AllocationOrdersStore(
    GrainStateRow<AllocationOrdersState> legacy, RegistryRecordsClient registry, RecordCodec codec, TimeProvider time) : IDisposable
{
    /// <summary>Once the log has the orders, nothing waits longer than this for the cluster database.</summary>
    private static readonly TimeSpan LegacyTimeout = TimeSpan.FromSeconds(2);

    /// <summary>After this the caller has timed out, and its order must not take effect much later.</summary>
    private static readonly TimeSpan QueueTimeout = TimeSpan.FromSeconds(10);

    private static readonly ImmutableArray<(string, string?)> Selection =
    [
        (RecordKinds.Weight.Name, null), (RecordKinds.Deactivated.Name, null), (RecordKinds.Drain.Name, null),
        (RecordKinds.OrdersImport.Name, ""), (RecordKinds.Cordon.Name, null), (AgentHold.Kind.Name, null),
    ];

    private readonly SemaphoreSlim _turn = new(1);
    private bool _isCopyStale = true;

    /// <summary>Null before the first <see cref="Update"/>.</summary>
    public AllocationOrders? Current { get; private set; }

    /// <summary>False if the last update failed or could not reach grain storage. Another one, without a change, settles that.</summary>
    public bool IsSettled { get; private set; }

    /// <summary>Reads the orders, applies the change and stores the result.</summary>
    public async Task Update(Func<AllocationOrders, AllocationOrders> change, bool isDatabaseDown)
    {
        if (!await _turn.WaitAsync(QueueTimeout))
        {
            throw new TimeoutException("the registry has not answered earlier orders; try again");
        }

        try
        {
            IsSettled = false;
            await (await registry.Read(Selection) is { } records ? UpdateLog(records, change, isDatabaseDown) : UpdateLegacy(change));
        }
        finally
        {
            _turn.Release();
        }
    }

    public void Dispose() => _turn.Dispose();

    private async Task UpdateLog(RecordTable records, Func<AllocationOrders, AllocationOrders> change, bool isDatabaseDown)
    {
        var isFirst = records.Find(RecordKinds.OrdersImport.Name) is null;
        var row = isFirst ? await legacy.Read() : isDatabaseDown ? null : await TryReadLegacy();
        var version = long.Parse(row?.ETag ?? "0", CultureInfo.InvariantCulture);
        // The version tells a newer write from a restored dump of the cluster database.
        var imports = isFirst || (row?.State is { IsCopy: false } && version > codec.Get(records, RecordKinds.OrdersImport));
        var orders = change(imports ? row!.State!.Orders : Decode(records));
        // Versions begin again in a new cluster database.
        var marks = imports || row is { ETag: null };
        ImmutableArray<RegistryRecord> writes =
            [.. Encode(records, orders), .. marks ? codec.Put(records, RecordKinds.OrdersImport, version) : []];
        _isCopyStale |= !writes.IsEmpty;
        if (!await registry.Write(writes))
        {
            throw new InvalidOperationException("another allocator changed the same order; try again");
        }

        var holds = codec.GetAll(records, AgentHold.Kind).ToImmutableDictionary(hold => hold.Key, hold => hold.Value.Total);
        Current = orders.WithCordons(records.OfKind(RecordKinds.Cordon.Name).Select(record => record.Key)) with { Holds = holds };
        IsSettled = row is not null && await TryCopy(row, orders);
    }

    private async Task UpdateLegacy(Func<AllocationOrders, AllocationOrders> change)
    {
        var row = await legacy.Read();
        var orders = change(row.State!.Orders);
        if (!ReferenceEquals(orders, row.State.Orders))
        {
            row.State = new() { Orders = orders };
            await legacy.Write(row);
        }

        (Current, IsSettled) = (orders, true);
    }

    private async Task<GrainState<AllocationOrdersState>?> TryReadLegacy()
    {
        try
        {
            return await legacy.Read().WaitAsync(LegacyTimeout, time);
        }
        catch (TimeoutException)
        {
            return null;
        }
    }

    private async Task<bool> TryCopy(GrainState<AllocationOrdersState> row, AllocationOrders orders)
    {
        if (!_isCopyStale || (row.ETag is null && orders is { Weights.IsEmpty: true, Deactivated.IsEmpty: true }))
        {
            return true;
        }

        row.State = new() { Orders = orders, IsCopy = true };
        var writing = legacy.Write(row).WaitAsync(LegacyTimeout, time);
        // The order stands, because the log has it.
        await writing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        _isCopyStale = !writing.IsCompletedSuccessfully;
        return !_isCopyStale;
    }

    private AllocationOrders Decode(RecordTable records) => new()
    {
        Weights = codec.GetAll(records, RecordKinds.Weight).ToImmutableDictionary(),
        Deactivated = [.. records.OfKind(RecordKinds.Deactivated.Name).Select(record => new SlaveId(record.Key))],
        Drains = codec.GetAll(records, RecordKinds.Drain).ToImmutableDictionary(pair => new SlaveId(pair.Key), pair => pair.Value),
    };

    private IEnumerable<RegistryRecord> Encode(RecordTable records, AllocationOrders orders) =>
    [
        .. codec.Replace(records, RecordKinds.Weight, orders.Weights),
        .. codec.Replace(records, RecordKinds.Deactivated, orders.Deactivated.ToDictionary(slave => slave.Value, _ => true)),
        .. codec.Replace(records, RecordKinds.Drain, orders.Drains.ToDictionary(pair => pair.Key.Value, pair => pair.Value)),
    ];
}
