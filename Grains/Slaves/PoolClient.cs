using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Registrar;

namespace MesosOrleans.Slaves;

/// <summary>What all slave grains of a silo ask of the registrar and the allocator again and again, in calls that they share. One for a silo.</summary>
public sealed class PoolClient
{
    private readonly SharedCall<Readmission, AdmitAnswer> _readmissions;
    private readonly SharedCall<LedgerReport, ImmutableArray<OfferRequest>> _ledgers;

    public PoolClient(IGrainFactory grains, TimeProvider time)
    {
        var (registrar, allocator) = (grains.Registrar(), grains.Allocator());
        _readmissions = new(one => registrar.Readmit(one.OperationId, one.Info, one.Holder), registrar.ReadmitAll, time);
        _ledgers = new(allocator.ReportLedger, allocator.ReportLedgers, time);
    }

    /// <inheritdoc cref="IRegistrarGrain.Readmit"/>
    public async Task<AdmitAnswer> Readmit(Readmission readmission) => (await _readmissions.Ask(readmission)).UnlessForbidden();

    /// <inheritdoc cref="IAllocatorGrain.ReportLedger"/>
    public Task<ImmutableArray<OfferRequest>> ReportLedger(LedgerReport report) => _ledgers.Ask(report);
}
