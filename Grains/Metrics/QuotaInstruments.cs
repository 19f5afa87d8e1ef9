using System.Diagnostics.Metrics;
using MesosOrleans.Quota;

namespace MesosOrleans.Metrics;

/// <summary>Gauges for each role with quota and each resource that the quota names. They go when the quota does.</summary>
internal sealed class QuotaInstruments
{
    public const string Prefix = "allocator.quota_";

    private volatile UsageReport? _usage;

    public QuotaInstruments(Meter meter)
    {
        Create("guarantee", "Quota guarantee", (role, name) => role.Quota.Guarantees.TryGetValue(name, out var amount) ? amount : null);
        Create("limit", "Quota limit", (role, name) => role.Quota.Limits.TryGetValue(name, out var amount) ? amount : null);
        Create("consumed", "Reserved or allocated under a quota", (role, name) => role.Consumed.GetValueOrDefault(name));
        Create(
            "offered_or_allocated", "Offered or allocated under a quota",
            (role, name) => Math.Round(role.Offered.GetValueOrDefault(name) + role.Allocated.GetValueOrDefault(name), 3));

        void Create(string name, string help, Func<RoleUsage, string, double?> read) =>
            meter.CreateObservableGauge(Prefix + name, () => Measure(read), null, $"{help}, by role and resource name.");
    }

    public void Publish(UsageReport? usage) => _usage = usage;

    // The series without tags makes the metric exist before the first quota, as with the other instruments.
    private IEnumerable<Measurement<double>> Measure(Func<RoleUsage, string, double?> read) => (
        from role in _usage?.Roles ?? []
        from name in role.Value.Quota.Names
        let value = read(role.Value, name)
        where value is not null
        select new Measurement<double>(value.Value, new("role", role.Key), new("name", name))).Append(new(0));
}
