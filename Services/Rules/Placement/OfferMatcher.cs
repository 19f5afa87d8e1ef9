using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

/// <summary>What one task takes from an offer. It has one host port, or null, for each declared port.</summary>
internal sealed record Placement(Offer Offer, Resources Resources, ImmutableArray<int?> HostPorts);

internal static class OfferMatcher
{
    private const string PortsName = "ports";

    public static Placement? Match(TaskTemplate task, OfferPool pool, IEnumerable<AgentPlace> peers, out OfferMismatch why)
    {
        if (Objection(task, pool, peers) is { } objection)
        {
            why = objection;
            return null;
        }

        return Pick(task, pool, Resources.Empty, Usable(task, pool), out why);
    }

    /// <summary>Why the agent is ruled out, whatever it offers.</summary>
    public static OfferMismatch? Objection(TaskTemplate task, OfferPool pool, IEnumerable<AgentPlace> peers) =>
        pool.Offer.Role != task.Role ? OfferMismatch.UnfulfilledRole
        : !task.Constraints.All(constraint => Constraints.Fits(constraint, pool.Place, peers)) ? OfferMismatch.UnfulfilledConstraint
        : pool.Place.IsTooFarFor(task) ? OfferMismatch.UnfulfilledConstraint
        : pool.IsKeptWhole && GpuHeadroom.WouldSplit(task, pool.Left) ? OfferMismatch.InsufficientGpus
        : pool.IsInMaintenance ? OfferMismatch.AgentMaintenance
        : null;

    /// <summary>The first scalar resource of which there is too little.</summary>
    public static OfferMismatch? Shortage(TaskTemplate task, Resources resources) =>
        resources.Milli("cpus") < Milli(task.Cpus) ? OfferMismatch.InsufficientCpus
        : resources.Milli("mem") < Milli(task.Mem) ? OfferMismatch.InsufficientMemory
        : resources.Milli("disk") < Milli(task.Disk) ? OfferMismatch.InsufficientDisk
        : resources.Milli("gpus") < Milli(task.Gpus) ? OfferMismatch.InsufficientGpus
        : null;

    public static Resources Usable(TaskTemplate task, OfferPool pool) => pool.Left.Where(entry => MayUse(task, entry));

    /// <summary>Leaves out volumes and labelled reservations, which were made for one purpose.</summary>
    public static bool MayUse(TaskTemplate task, Resource entry) =>
        !entry.IsVolume && entry.Reservations is not [.., { Labels.IsEmpty: false }]
        && (task.AcceptedResourceRoles.IsEmpty || task.AcceptedResourceRoles.Contains(entry.Role));

    /// <summary>Takes the task's resources from its own reservation first, and the rest from the free ones.</summary>
    public static Placement? Pick(TaskTemplate task, OfferPool pool, Resources own, Resources free, out OfferMismatch why)
    {
        var all = (own + free).Where(entry => entry.Disk is null);
        var shortage = Shortage(task, all);
        why = shortage ?? OfferMismatch.InsufficientPorts;
        if (shortage is not null || PickPorts(task, own, all, pool.Random) is not { } ports)
        {
            return null;
        }

        var wanted = Amounts(task, ports);
        var reused = own.Find(wanted.Intersect(own.Flatten()), task.Role) ?? Resources.Empty;
        return free.Find(wanted - reused.Flatten(), task.Role) is { } added ? new(pool.Offer, reused + added, ports) : null;
    }

    public static Resources Amounts(TaskTemplate task, IEnumerable<int?> ports) => Resources.Of(
        Resource.Scalar("cpus", Milli(task.Cpus)), Resource.Scalar("mem", Milli(task.Mem)), Resource.Scalar("disk", Milli(task.Disk)),
        Resource.Scalar("gpus", Milli(task.Gpus)), Resource.OfRanges(PortsName, RangesOf(ports))).Allocatable;

    public static long Milli(double value) => (long)Math.Round(value * 1000);

    private static ImmutableArray<int?>? PickPorts(TaskTemplate task, Resources own, Resources all, Random random)
    {
        var (offered, required) = (all.RangesOf(PortsName) ?? Ranges.Empty, RangesOf(task.Ports.Select(port => port.HostPort)));
        if (!offered.Contains(required))
        {
            return null;
        }

        var reserved = own.RangesOf(PortsName) ?? Ranges.Empty;
        var count = task.Ports.Count(port => port.HostPort == 0);
        var others = FromRandom(offered - required - reserved, random);
        var chosen = new Queue<int>(Numbers(reserved - required).Concat(others).Take(count).Order());
        return chosen.Count < count ? null : [.. task.Ports.Select(port => port.HostPort == 0 ? chosen.Dequeue() : port.HostPort)];
    }

    /// <summary>A port that was just freed may still get another service's requests, so the lowest free port is a bad choice.</summary>
    private static IEnumerable<int> FromRandom(Ranges ranges, Random random)
    {
        if (ranges.IsEmpty)
        {
            return [];
        }

        var start = random.Next(Clamp(ranges.Span[0].Begin), Clamp(ranges.Span[^1].End) + 1);
        var upper = ranges - Ranges.Of(new ValueRange(0, (ulong)start));
        return Numbers(upper).Concat(Numbers(ranges - upper));
    }

    private static IEnumerable<int> Numbers(Ranges ranges) => ranges.Span.ToArray()
        .Where(range => range is { Begin: <= ushort.MaxValue, End: > 0 })
        .SelectMany(range => Enumerable.Range(Clamp(range.Begin), Clamp(range.End) - Clamp(range.Begin) + 1));

    private static int Clamp(ulong port) => (int)Math.Clamp(port, 1, ushort.MaxValue);

    private static Ranges RangesOf(IEnumerable<int?> ports) =>
        Ranges.Of([.. ports.OfType<int>().Where(port => port > 0).Distinct().Select(port => new ValueRange((ulong)port, (ulong)port))]);
}
