using System.Text.Json.Nodes;
using MesosOrleans.Allocation;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Bench;

/// <summary>
/// <c>mesos bench allocator</c>: one allocation of a whole cluster by the rules themselves, without grains. Every framework has refused half of the slaves, each another half. What is proposed is checked
/// before anything is timed: every slave once, nobody what it refused, shares weighted and fair within one slave.
/// </summary>
internal sealed class AllocatorBench
{
    private const int Seed = 1;

    // Slaves of three sizes, so that dominant shares differ in cpus and mem.
    private static readonly Resources[] Sizes = [.. new[] { "cpus:8;mem:16384", "cpus:16;mem:32768", "cpus:8;mem:65536" }.Select(size => Resources.Parse(size))];

    private readonly Random _random = new(Seed);
    private readonly DateTimeOffset _now = new(2026, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly HierarchicalAllocator _allocator;
    private readonly Dictionary<string, double> _weights;
    private readonly Dictionary<FrameworkId, string> _roles = [];
    private readonly HashSet<(FrameworkId Framework, SlaveId Slave)> _refused = [];
    private readonly SlaveLedgerView[] _slaves;
    private readonly Percentiles _allocateTimes = new();
    private readonly Percentiles _ledgerTimes = new();

    public AllocatorBench(int slaves, int frameworks, int roles, QuotaLoad? load = null)
    {
        _weights = Enumerable.Range(0, roles).ToDictionary(number => $"role-{number}", number => 1.0 + (number % 3));
        _allocator = new HierarchicalAllocator(new AllocatorSettings(
            new Dictionary<string, double>(_weights) { ["*"] = 1 }, TimeSpan.FromSeconds(1)));
        _slaves = [.. Enumerable.Range(0, slaves).Select(number =>
            new SlaveLedgerView(new SlaveId($"S-{number}"), true, true, Sizes[number % Sizes.Length], []))];
        if (load is not null)
        {
            _slaves = [.. _slaves.Select((slave, number) => slave with { Total = load.Reserve(slave.Total, number, roles) })];
            _allocator.SetQuotas(QuotaLoad.QuotasOf(_weights.Keys, Sum(_slaves.Select(slave => slave.Total))));
        }

        GiveBack();
        foreach (var number in Enumerable.Range(0, frameworks))
        {
            var id = new FrameworkId($"F-{number:0000}");
            _roles.Add(id, $"role-{number % roles}");
            _allocator.SetFramework(id, [(_roles[id], true)], false, ResourceFeatures.All);
            RefuseHalf(id);
        }
    }

    public static Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (slaves, frameworks) = (flags.Get(BenchFlags.AllocatedSlaves), flags.Get(BenchFlags.Frameworks));
        var (roles, allocations) = (flags.Get(BenchFlags.RoleCount), flags.Get(BenchFlags.Allocations));
        var bench = new AllocatorBench(slaves, frameworks, roles);
        bench.Check(bench._allocator.Allocate(bench._now));
        var load = new QuotaLoad(flags.Get(BenchFlags.Reservations), flags.Get(BenchFlags.ReservedRoles));
        var loaded = flags.Get(BenchFlags.Quota) ? new AllocatorBench(slaves, frameworks, roles, load) : null;
        var loadedOffers = loaded?.CheckQuota(loaded._allocator.Allocate(loaded._now));
        for (var i = 0; i < allocations; i++)
        {
            cancel.ThrowIfCancellationRequested();
            bench.Measure();
            loaded?.Measure();
        }

        var times = bench._allocateTimes;
        var result = new JsonObject
        {
            ["bench"] = "allocator",
            ["slaves"] = slaves,
            ["frameworks"] = frameworks,
            ["roles"] = roles,
            ["filters"] = bench._refused.Count,
            ["allocations"] = allocations,
            ["allocate_p50_ms"] = times.At(0.5),
            ["allocate_max_ms"] = times.At(1),
            ["ledgers_p50_ms"] = bench._ledgerTimes.At(0.5),
        };
        if (loaded is not null)
        {
            result["quota_offers"] = loadedOffers;
            result["quota_allocate_p50_ms"] = loaded._allocateTimes.At(0.5);
            result["quota_ledgers_p50_ms"] = loaded._ledgerTimes.At(0.5);
            result["quota_ratio"] = Math.Round(loaded._allocateTimes.At(0.5) / Math.Max(times.At(0.5), 0.001), 2);
        }

        return Task.FromResult(result);
    }

    /// <summary>Gives all slaves back and allocates them. How many are proposed.</summary>
    public int Allocate()
    {
        GiveBack();
        return _allocator.Allocate(_now).Count;
    }

    /// <summary>Times the intake of all ledgers, and then the allocation.</summary>
    private void Measure()
    {
        var begin = TimeProvider.System.GetTimestamp();
        GiveBack();
        _ledgerTimes.Add(TimeProvider.System.GetElapsedTime(begin).TotalMilliseconds);
        GC.Collect();
        begin = TimeProvider.System.GetTimestamp();
        var proposals = _allocator.Allocate(_now).Count;
        _allocateTimes.Add(TimeProvider.System.GetElapsedTime(begin).TotalMilliseconds);
        Demand(proposals >= _slaves.Length, $"it proposes {proposals} of {_slaves.Length} slaves");
    }

    /// <summary>Returns the number of proposals.</summary>
    private int CheckQuota(IReadOnlyList<OfferProposal> proposals)
    {
        Demand(proposals.DistinctBy(proposal => proposal.SlaveId).Count() == _slaves.Length, "a slave is proposed to nobody");
        foreach (var (role, quota) in _allocator.Quotas)
        {
            Demand(QuotaLoad.IsWithinQuota(proposals, role, quota), $"{role} gets less than its guarantee or more than its limit");
        }

        return proposals.Count;
    }

    /// <summary>All slaves are free again, and are looked at by the next allocation.</summary>
    private void GiveBack()
    {
        foreach (var slave in _slaves)
        {
            _allocator.SetSlave(slave);
        }
    }

    private void RefuseHalf(FrameworkId framework)
    {
        foreach (var slave in _slaves)
        {
            if (_random.Next(2) == 0)
            {
                _refused.Add((framework, slave.SlaveId));
                _allocator.Refuse(new FrameworkRole(framework, _roles[framework]), slave.SlaveId, slave.Total, TimeSpan.FromDays(1).TotalSeconds, _now);
            }
        }
    }

    private void Check(IReadOnlyList<OfferProposal> proposals)
    {
        Demand(proposals.Select(proposal => proposal.SlaveId).Distinct().Count() == proposals.Count, "a slave is proposed twice");
        Demand(proposals.Count == _slaves.Length, $"{_slaves.Length - proposals.Count} slaves are proposed to nobody");
        Demand(proposals.All(proposal => !_refused.Contains((proposal.Holder.FrameworkId, proposal.SlaveId))), "a framework is proposed what it refused");

        // The dominant share of a role grows by one slave at most after it was the lowest; so no two differ by more, each by its weight.
        var total = Sum(_slaves.Select(slave => slave.Total));
        var step = Sizes.Max(size => Share(size, total));
        var shares = proposals.GroupBy(proposal => proposal.Holder.Role)
            .ToDictionary(role => role.Key, role => Share(Sum(role.Select(proposal => proposal.Resources)), total) / _weights[role.Key]);
        Demand(shares.Count == _weights.Count, "a role gets nothing");
        Demand(
            shares.Values.Max() - shares.Values.Min() <= step / _weights.Values.Min(),
            $"weighted shares differ by {shares.Values.Max() - shares.Values.Min():0.000000}, more than one slave, {step / _weights.Values.Min():0.000000}");
    }

    private static void Demand(bool holds, string problem)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"The allocation is wrong, so it is not timed: {problem}");
        }
    }

    private static (double Cpus, double Mem) Sum(IEnumerable<Resources> resources) =>
        resources.Aggregate((Cpus: 0.0, Mem: 0.0), (sum, one) => (sum.Cpus + one.Cpus, sum.Mem + one.Mem));

    private static double Share(Resources part, (double Cpus, double Mem) total) => Share((part.Cpus, part.Mem), total);

    private static double Share((double Cpus, double Mem) part, (double Cpus, double Mem) total) =>
        Math.Max(part.Cpus / total.Cpus, part.Mem / total.Mem);
}
