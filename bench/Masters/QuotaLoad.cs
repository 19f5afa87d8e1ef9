using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.Bench;

/// <summary>The quota and the idle labelled reservations that <c>mesos bench allocator --quota</c> adds to a cluster.</summary>
internal sealed record QuotaLoad(int Reservations, int RolesPerSlave)
{
    /// <summary>Each role is guaranteed half an even part. Its limit of 1.2 parts binds the roles with the most weight.</summary>
    public static ImmutableDictionary<string, RoleQuota> QuotasOf(IReadOnlyCollection<string> roles, (double Cpus, double Mem) total)
    {
        ImmutableDictionary<string, double> Parts(double count) =>
            [new("cpus", Math.Round(total.Cpus * count / roles.Count)), new("mem", Math.Round(total.Mem * count / roles.Count))];
        return roles.ToImmutableDictionary(role => role, _ => new RoleQuota { Guarantees = Parts(0.5), Limits = Parts(1.2) });
    }

    public static bool IsWithinQuota(IEnumerable<OfferProposal> proposals, string role, RoleQuota quota) => quota.Names.All(name =>
        proposals.Where(proposal => proposal.Holder.Role == role).Sum(proposal => proposal.Resources.Milli(name)) / 1000.0 is var sum
        && sum >= quota.Guarantees[name] && sum <= quota.Limits[name]);

    /// <summary>Reserves about an eighth of a slave, CPUs and memory in turn.</summary>
    public Resources Reserve(Resources size, int slave, int roles)
    {
        var total = size;
        for (var i = 0; i < Reservations; i++)
        {
            var name = i % 2 == 0 ? "cpus" : "mem";
            var part = Resources.Of(Resource.Scalar(name, size.Milli(name) / 4 / Reservations));
            var role = $"role-{(slave + (i * RolesPerSlave / Reservations)) % roles}";
            total = total - part + part.Reserve(new(role, "bench") { Labels = [new Label("resource_id", $"{slave}-{i}")] });
        }

        return total;
    }
}
