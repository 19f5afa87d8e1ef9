using System.Collections.Immutable;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Waiting;

/// <summary>The demand of a framework of which the masters know only the amounts that it asks for.</summary>
internal sealed record ResourceDemand(Resources Amounts) : Demand
{
    /// <summary>The IDs of persistent volumes.</summary>
    public ImmutableArray<string> Volumes { get; init; } = [];

    public override IEnumerable<Shortage> ShortagesInAnyRole(SlaveView agent, Resources resources)
    {
        var held = resources.Allocatable.Where(entry => entry.Disk is null).Flatten();
        foreach (var wanted in Amounts.Flatten().List.Where(wanted => !held.Contains(Resources.Of(wanted))))
        {
            yield return new(wanted.Name, Describe(wanted, held));
        }

        foreach (var id in Volumes.Where(id => !resources.List.Any(entry => entry.Disk?.Persistence?.Id == id)))
        {
            yield return new("volume", $"no volume '{id}'");
        }
    }

    private static string Describe(Resource wanted, Resources held)
    {
        if (wanted.Type != ValueType.Scalar)
        {
            return $"no {wanted.Name} {wanted.ValueText}";
        }

        if (held.Milli(wanted.Name) == 0)
        {
            return $"no {wanted.Name}";
        }

        var unit = wanted.Name is "mem" or "disk" ? "MB of " : "";
        return $"less than {wanted.ValueText} {unit}{wanted.Name}";
    }
}
