using System.Collections.Frozen;
using System.Collections.Immutable;

namespace MesosOrleans.Http;

/// <summary>The table of a process: who may ask which endpoint. What is not in it is for nobody.</summary>
public sealed class RouteRules
{
    private const string Family = "/*";

    private readonly FrozenDictionary<string, HttpAccess> _exact;
    private readonly ImmutableArray<(string Beginning, HttpAccess Access)> _families;

    /// <param name="rules">Routes as they are mapped; one that ends in <c>/*</c> is for all that begin so and have no entry of their own.</param>
    public RouteRules(IReadOnlyDictionary<string, HttpAccess> rules)
    {
        ArgumentNullException.ThrowIfNull(rules);
        _exact = rules.Where(rule => !rule.Key.EndsWith(Family, StringComparison.Ordinal)).ToFrozenDictionary(rule => rule.Key, rule => rule.Value);
        _families = [.. rules.Where(rule => rule.Key.EndsWith(Family, StringComparison.Ordinal)).Select(rule => (rule.Key[..^1], rule.Value))];
    }

    /// <summary>The rule of an endpoint; null if there is none.</summary>
    /// <param name="route">As it is mapped; null: the request has found no endpoint.</param>
    public HttpAccess? Find(string? route)
    {
        if (route is null)
        {
            return null;
        }

        // Files and pages are mapped without the slash.
        var whole = route.StartsWith('/') ? route : "/" + route;
        if (_exact.TryGetValue(whole, out var access))
        {
            return access;
        }

        foreach (var (beginning, rule) in _families)
        {
            if (whole.StartsWith(beginning, StringComparison.Ordinal))
            {
                return rule;
            }
        }

        return null;
    }
}
