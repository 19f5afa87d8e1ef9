using System.Globalization;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

internal sealed record AgentPlace(string Host, Attributes Attributes)
{
    private const string Region = "@region", Zone = "@zone", Remote = "@remote";

    public static AgentPlace Of(SlaveInfo agent) => new(agent.Hostname, With(agent.Attributes, agent.Domain, agent.IsRemote));

    public static AgentPlace Of(Offer offer) => new(offer.Hostname, With(offer.Attributes, offer.Domain, offer.IsRemote));

    /// <summary>As in Marathon, only work with a constraint on <c>@region</c> leaves the masters' region.</summary>
    public bool IsTooFarFor(TaskTemplate task) =>
        Attributes.Find(Remote) is not null && !task.Constraints.Any(constraint => constraint.Field == Region);

    /// <summary>For an agent without a domain, <c>@region</c> and <c>@zone</c> name the attributes <c>region</c> and <c>zone</c>.</summary>
    public string? ValueOf(string field) => field switch
    {
        "hostname" or "@hostname" => Host,
        Region or Zone => (Attributes.Find(field) ?? Attributes.Find(field[1..]))?.ValueText,
        _ => Attributes.Find(field)?.ValueText,
    };

    /// <summary>The domain becomes attributes, which copies and runs store with their agent's other ones.</summary>
    private static Attributes With(Attributes attributes, DomainInfo? domain, bool isRemote) => domain?.FaultDomain is var (region, zone)
        ? Attributes.Of([
            AttributeValue.OfText(Region, region.Name), AttributeValue.OfText(Zone, zone.Name),
            .. isRemote ? [AttributeValue.OfText(Remote, "")] : Array.Empty<AttributeValue>(), .. attributes.Entries])
        : attributes;
}

/// <summary>Marathon's placement constraints.</summary>
internal static class Constraints
{
    public static bool Fits(PlacementConstraint constraint, AgentPlace agent, Peers peers)
    {
        if (agent.ValueOf(constraint.Field) is not { } value)
        {
            return constraint.Operator == ConstraintOperator.Unlike;
        }

        var field = constraint.Field;
        return constraint.Operator switch
        {
            ConstraintOperator.Unique => !peers.CountBy(field).ContainsKey(value),
            ConstraintOperator.Cluster when string.IsNullOrEmpty(constraint.Value) =>
                peers.CountBy(field).Keys.FirstOrDefault(value) == value,
            ConstraintOperator.Cluster or ConstraintOperator.Is =>
                value == constraint.Value || (ScalarText.TryParse(constraint.Value, out var milli) && value == ScalarText.Format(milli)),
            ConstraintOperator.Like => ConstraintPattern.Of(constraint.Value ?? "").Matches(value) == true,
            ConstraintOperator.Unlike => ConstraintPattern.Of(constraint.Value ?? "").Matches(value) == false,
            ConstraintOperator.MaxPer => peers.CountAlike(agent, field) < Number(constraint),
            _ => IsSmallestGroup(value, peers.CountBy(field), Number(constraint)),
        };
    }

    private static bool IsSmallestGroup(string value, IReadOnlyDictionary<string, int> groups, int expected) =>
        !groups.TryGetValue(value, out var size) || (groups.Count >= expected && size == groups.Values.Min());

    private static int Number(PlacementConstraint constraint) =>
        int.TryParse(constraint.Value, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
