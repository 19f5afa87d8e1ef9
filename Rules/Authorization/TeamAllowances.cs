using System.Collections.Concurrent;
using System.Collections.Immutable;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Routing;
using MesosOrleans.Values;

namespace MesosOrleans.Authorization;

/// <summary>Derives the terms of teams' tasks from the quotas and the port grants.</summary>
internal sealed class TeamAllowances(ImmutableDictionary<string, RoleQuota> quotas, ImmutableArray<PublishGrant> grants)
{
    private readonly ConcurrentDictionary<string, TeamTerms> _byRole = new();
    private readonly string _granted = RangesOf(grants.SelectMany(grant => grant.Ports.Concat(grant.SharedPorts)));

    public TeamTerms Of(string role) => _byRole.GetOrAdd(role, Derive);

    private static string RangesOf(IEnumerable<string> ports)
    {
        var parsed = ports.Select(PortRangeText.Parse).OfType<(int First, int Last)>();
        return parsed.Aggregate(Ranges.Empty, (all, one) => all + Ranges.Of(new ValueRange((ulong)one.First, (ulong)one.Last))).ToString();
    }

    private TeamTerms Derive(string role)
    {
        var parts = role.Split('/');
        var lineage = parts.Select((_, index) => string.Join('/', parts[..(index + 1)]));
        var own = grants.Where(grant => grant.Role.Split('/')[0] == parts[0]).SelectMany(grant => grant.Ports);
        return new(MemOf(parts[0]), lineage.Min(MemOf), _granted, RangesOf(own));
    }

    private double? MemOf(string role) => quotas.GetValueOrDefault(role)?.Limits.TryGetValue("mem", out var limit) == true ? limit : null;
}
