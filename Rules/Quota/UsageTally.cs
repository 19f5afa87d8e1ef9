using System.Runtime.InteropServices;
using MesosOrleans.Allocation;
using MesosOrleans.Values;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Quota;

/// <summary>Adds up a <see cref="UsageReport"/> on demand, so that offers and launches keep no sums that only listings need.</summary>
internal sealed class UsageTally
{
    private readonly Dictionary<string, Node> _roles = new(StringComparer.Ordinal);
    private readonly Sums _capacity = new();

    public static UsageReport Of(IEnumerable<AllocationSlave> slaves, IReadOnlyDictionary<string, RoleQuota> quotas)
    {
        var tally = new UsageTally();
        foreach (var role in quotas.Keys)
        {
            tally.NodeOf(role);
        }

        foreach (var slave in slaves)
        {
            tally.Add(slave);
        }

        var roles = tally._roles.Values.ToDictionary(node => node.Name, node => new RoleUsage
        {
            Quota = quotas.GetValueOrDefault(node.Name, RoleQuota.None),
            Allocated = node.Allocated.InUnits(),
            Offered = node.Offered.InUnits(),
            Reserved = node.Reserved.InUnits(),
            Consumed = node.Consumed.InUnits(),
        });
        return new UsageReport(roles, tally._capacity.InUnits());
    }

    private void Add(AllocationSlave slave)
    {
        _capacity.Add(slave.Total + slave.Awaited);
        foreach (var entry in slave.Total.Others)
        {
            for (var node = entry.Role == Resource.AnyRole ? null : NodeOf(entry.Role); node is not null; node = node.Parent)
            {
                node.Reserved.Add(entry);
                node.Consumed.Add(entry);
            }
        }

        HashSet<(Sums, Resource)>? countedShared = null;
        foreach (var (holder, offered) in slave.Offers())
        {
            for (var node = NodeOf(holder.Role); node is not null; node = node.Parent)
            {
                AddOnce(node.Offered, offered);
            }
        }

        foreach (var (holder, used) in slave.Uses())
        {
            for (var node = NodeOf(holder.Role); node is not null; node = node.Parent)
            {
                AddOnce(node.Allocated, used);
                node.Consumed.AddCommon(used);
                foreach (var entry in used.Others)
                {
                    if (entry.Role == Resource.AnyRole || (!entry.IsShared && !RolePath.IsWithin(entry.Role, node.Name)))
                    {
                        node.Consumed.Add(entry);
                    }
                }
            }
        }

        void AddOnce(Sums sums, Resources resources)
        {
            sums.AddCommon(resources);
            foreach (var entry in resources.Others)
            {
                if (!entry.IsShared || (countedShared ??= []).Add((sums, entry)))
                {
                    sums.Add(entry);
                }
            }
        }
    }

    private Node? NodeOf(string? role) =>
        role is null ? null : _roles.GetValueOrDefault(role) ?? (_roles[role] = new Node(role, NodeOf(RolePath.Parent(role))));

    private sealed record Node(string Name, Node? Parent)
    {
        public Sums Allocated { get; } = new();

        public Sums Offered { get; } = new();

        public Sums Reserved { get; } = new();

        public Sums Consumed { get; } = new();
    }

    /// <summary>Whole thousandths, which doubles add exactly.</summary>
    private sealed class Sums
    {
        private readonly Dictionary<string, double> _milli = [];

        public void Add(Resources resources)
        {
            AddCommon(resources);
            foreach (var entry in resources.Others)
            {
                Add(entry);
            }
        }

        public void AddCommon(Resources resources)
        {
            Add("cpus", resources.Common.Cpus);
            Add("disk", resources.Common.Disk);
            Add("mem", resources.Common.Mem);
        }

        public void Add(Resource entry) => Add(entry.Name, entry.Type == ValueType.Scalar ? entry.Milli : 0);

        public Dictionary<string, double> InUnits() => _milli.ToDictionary(sum => sum.Key, sum => sum.Value / 1000);

        private void Add(string name, long milli)
        {
            if (milli > 0)
            {
                CollectionsMarshal.GetValueRefOrAddDefault(_milli, name, out _) += milli;
            }
        }
    }
}
