using System.Globalization;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

internal sealed record AgentPlace(string Host, Attributes Attributes)
{
    private const string Region = "@region", Zone = "@zone", Remote = "@remote";

    /// <summary>Set for an agent that work may be placed on.</summary>
    public AddressOwners Owners { get; init; } = AddressOwners.None;

    /// <summary>Known only for an agent that work may be placed on.</summary>
    public bool LacksUserNamespaces { get; init; }

    /// <summary>False if the agent has only ever had its present name, and no other machine has had that.</summary>
    public bool MayHaveOtherNames => Owners.OwnerOf(Host) is not null || Attributes.Find(AgentAttributes.FormerHostname) is not null
        || Attributes.Find(AgentAttributes.FormerAddresses) is not null;

    public static bool IsName(string field) => field is "hostname" or "@hostname";

    public static AgentPlace Among(AddressOwners owners, SlaveInfo agent) => Of(agent) with { Owners = owners };

    public static AgentPlace Of(SlaveInfo agent) =>
        new(agent.Hostname, With(agent.Attributes, agent.Domain, agent.IsRemote)) { LacksUserNamespaces = agent.LacksUserNamespaces };

    public static AgentPlace Of(Offer offer) =>
        new(offer.Hostname, With(offer.Attributes, offer.Domain, offer.IsRemote)) { LacksUserNamespaces = offer.LacksUserNamespaces };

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

    /// <summary>The agent's former names. There are none if the field is not its name.</summary>
    public IEnumerable<string> FormerNames(string field)
    {
        if (!IsName(field)) return [];

        var addresses = FormerAddress.In(Attributes).Select(former => former.Address);
        return Attributes.Find(AgentAttributes.FormerHostname) is { } name ? addresses.Prepend(name.ValueText) : addresses;
    }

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
    /// <summary>A renamed agent answers to all its names: any one attracts work, and any one keeps it away.</summary>
    public static bool Fits(PlacementConstraint constraint, AgentPlace agent, Peers peers)
    {
        // The groups of one agent are rarely all the smallest, and then no agent would fit.
        if (!AgentPlace.IsName(constraint.Field) || !agent.MayHaveOtherNames || constraint.Operator == ConstraintOperator.GroupBy)
        {
            return FitsAsNamed(constraint, agent, peers);
        }

        return FitsByAllNames(constraint, agent, peers);
    }

    private static bool FitsByAllNames(PlacementConstraint constraint, AgentPlace agent, Peers peers)
    {
        var formerNames = agent.FormerNames(constraint.Field);

        // A copy under a name that another agent has now is probably on that agent.
        var namesOfCopies = formerNames.Where(name => !agent.Owners.IsInUse(name)).Prepend(agent.Host);
        return constraint.Operator switch
        {
            ConstraintOperator.Cluster when string.IsNullOrEmpty(constraint.Value) => namesOfCopies.Any(FitsAs),
            ConstraintOperator.Cluster or ConstraintOperator.Is or ConstraintOperator.Like =>
                formerNames.Prepend(agent.Host).Any(name => FitsAs(name) && !MeansAnotherMachine(name)),
            ConstraintOperator.Unlike => formerNames.Prepend(agent.Host).All(FitsAs),
            _ => namesOfCopies.All(FitsAs),
        };

        bool FitsAs(string name) => FitsAsNamed(constraint, agent with { Host = name }, peers);

        // A pattern that also matches the owner's new address describes a network, and not one machine.
        bool MeansAnotherMachine(string name) => agent.Owners.OwnerOf(name) is { } owner && owner != agent.Host && !FitsAs(owner);
    }

    private static bool FitsAsNamed(PlacementConstraint constraint, AgentPlace agent, Peers peers)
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
