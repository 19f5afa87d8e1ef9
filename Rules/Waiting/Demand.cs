using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using ValueType = MesosOrleans.Values.ValueType;

namespace MesosOrleans.Waiting;

/// <summary>What one waiting task needs from an agent.</summary>
internal sealed record Demand(Resources Amounts)
{
    private const string Ports = "ports";

    public string Role { get; init; } = Resource.AnyRole;

    /// <summary>The framework that waits. Its own offers count as free.</summary>
    public FrameworkId? Framework { get; init; }

    public bool Checkpoint { get; init; }

    /// <summary>The restricted agents that the framework has the capabilities for.</summary>
    public Allocation.AgentRestrictions Capabilities { get; init; }

    /// <summary>The minimum size of an offer does not apply, as for services and jobs.</summary>
    public bool TakesRemainders { get; init; }

    /// <summary>The number of ports that may have any value, besides those in <see cref="Amounts"/>.</summary>
    public int AnyPorts { get; init; }

    /// <summary>The IDs of persistent volumes.</summary>
    public ImmutableArray<string> Volumes { get; init; } = [];

    /// <summary>Which of the resources that are offered to the role the scheduler would take.</summary>
    public Func<Resource, bool> Accepts { get; init; } = _ => true;

    /// <summary>The scheduler's own objections to an agent, such as constraints.</summary>
    public Func<SlaveInfo, IEnumerable<Obstacle>> Objections { get; init; } = _ => [];

    /// <summary>Whether the scheduler refuses these free resources on a machine that it keeps whole.</summary>
    public Func<Resources, bool> WouldSplit { get; init; } = _ => false;

    /// <summary>Further needs that are not amounts, such as a MOUNT disk.</summary>
    public Func<Resources, IEnumerable<Shortage>> OtherShortages { get; init; } = _ => [];

    /// <summary>Whether the scheduler declines an agent with this window in the maintenance schedule.</summary>
    public Func<Unavailability, bool> Avoids { get; init; } = _ => false;

    /// <summary>What is missing from the resources, whatever their roles.</summary>
    public List<Shortage> ShortagesIn(Resources resources)
    {
        var held = resources.Allocatable.Where(entry => entry.Disk is null).Flatten();
        List<Shortage> shortages =
        [
            .. from wanted in Amounts.Flatten().List
               where !held.Contains(Resources.Of(wanted))
               select new Shortage(wanted.Name, Describe(wanted, held)),
            .. from id in Volumes
               where !resources.List.Any(entry => entry.Disk?.Persistence?.Id == id)
               select new Shortage("volume", $"no volume '{id}'"),
            .. OtherShortages(resources),
        ];
        if (AnyPorts > 0 && CountPorts(held - Amounts.Flatten()) is var ports && ports < AnyPorts)
        {
            shortages.Add(new(Ports, ports == 0 ? "no ports" : $"fewer than {AnyPorts} ports"));
        }

        return shortages;
    }

    private static double CountPorts(Resources resources) =>
        (resources.RangesOf(Ports) ?? Ranges.Empty).Span.ToArray().Sum(range => range.End - range.Begin + 1.0);

    private static string Describe(Resource wanted, Resources held) =>
        wanted.Type != ValueType.Scalar ? $"no {wanted.Name} {wanted.ValueText}"
        : held.Milli(wanted.Name) == 0 ? $"no {wanted.Name}"
        : $"less than {wanted.ValueText} {(wanted.Name is "mem" or "disk" ? "MB of " : "")}{wanted.Name}";
}

/// <summary>A resource's name, and words such as "no gpus" or "less than 4 cpus".</summary>
internal readonly record struct Shortage(string Name, string Text);
