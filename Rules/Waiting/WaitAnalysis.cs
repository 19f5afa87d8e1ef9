using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Authorization;
using MesosOrleans.Quota;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Waiting;

/// <summary>
/// Counts the agents that each cause rules out for a task. Each agent goes through a series of checks, from the most lasting cause to the
/// most fleeting, and counts only at the first that it fails. So the answer never suggests a wait for an agent that can never fit.
/// </summary>
internal sealed class WaitAnalysis
{
    private const int CausesInSummary = 6;

    private static readonly Obstacle TooSmallToOffer =
        Obstacle.Has("used", "", "too little free for an offer, which takes 0.1 cpus and more than 32 MB of mem");

    private readonly Demand _demand;
    private readonly Supply _supply;
    private readonly ViewFilter _viewer;
    private readonly QuotaLedger? _quotaWithoutOffers;
    private readonly QuotaLedger? _quotaWithOffers;
    private readonly QuotaLedger? _limitsAlone;

    private WaitAnalysis(Demand demand, Supply supply, ViewFilter viewer)
    {
        (_demand, _supply, _viewer) = (demand, supply, viewer);
        (_quotaWithoutOffers, _quotaWithOffers) = (supply.LedgerWith(_ => false), supply.LedgerWith(IsForeign));
        _limitsAlone = supply.LedgerOfLimits();
    }

    public static WaitExplanation Explain(Demand demand, Supply supply, ViewFilter viewer)
    {
        if (supply.Agents.IsEmpty)
        {
            return WaitExplanation.WithoutAgents(true,
                "no agents are registered; 'mesos agent --master=HOST:PORT' adds one, or --join=TOKEN after 'mesos init'");
        }

        var analysis = new WaitAnalysis(demand, supply, viewer);
        var verdicts = supply.Agents.Select(analysis.ObstaclesOn).ToList();
        ImmutableArray<WaitCause> causes =
        [
            .. verdicts.SelectMany(found => found).CountBy(obstacle => obstacle).Select(pair => pair.Key.Times(pair.Value))
                .OrderByDescending(cause => cause.Agents).ThenBy(cause => cause.Text, StringComparer.Ordinal),
        ];
        var fitting = verdicts.Count(found => found.Count == 0);
        var texts = string.Join("; ", causes.Take(CausesInSummary).Select(cause => cause.Text))
            + (causes.Length > CausesInSummary ? "; and more" : "");
        var summary = fitting == 0
            ? $"no agent fits: {texts}"
            : $"there is room on {fitting} of {verdicts.Count} agents, so an offer should follow{(causes.IsEmpty ? "" : "; ")}{texts}";
        return new(true, summary, verdicts.Count, fitting, causes);
    }

    /// <summary>The agents that nothing rules out.</summary>
    public static IEnumerable<SlaveView> FindFitting(Demand demand, Supply supply)
    {
        var analysis = new WaitAnalysis(demand, supply, ViewFilter.None);
        return supply.Agents.Where(agent => analysis.ObstaclesOn(agent).Count == 0);
    }

    /// <summary>What the role could be offered of the agent, if there were no quota and no other offers.</summary>
    public static Resources FreeFor(string role, SlaveView agent) => (agent.Total.AllocatableTo(role) - agent.Used.NonShared).Allocatable;

    /// <summary>Says why an agent takes no new work of any kind.</summary>
    public static WaitExplanation Explain(SlaveView agent, Supply supply, ViewFilter viewer)
    {
        var free = agent.Total - agent.Used.NonShared;
        if ((supply.OutageOf(agent) ?? (AllocationSlave.IsOfUse(free) ? null : TooSmallToOffer)) is { } obstacle)
        {
            return new(true, $"the agent takes no new tasks: it {obstacle.OfOne}", 1, 0, [obstacle.Times(1)]);
        }

        var offers = agent.OfferedShares.Select(offer => $"; it {HeldBy(offer, supply, viewer).OfOne}").Distinct();
        return new(false, $"the agent takes new tasks{string.Concat(offers)}", 1, 1, []);
    }

    private List<Obstacle> ObstaclesOn(SlaveView agent) =>
        Checks(agent).Select(check => check.Distinct().ToList()).FirstOrDefault(found => found.Count > 0, []);

    private IEnumerable<IEnumerable<Obstacle>> Checks(SlaveView agent)
    {
        var role = _demand.Role;
        yield return _demand.CheckAgent(agent);

        // The viewer must not learn of the reservations of hidden roles.
        var total = agent.Total.Where(entry =>
            entry.Role == Resource.AnyRole || RolePath.IsWithin(role, entry.Role) || _viewer.ShowsRole(entry.Role));
        yield return _demand.ShortagesInAnyRole(agent, total).Select(lack => Obstacle.Has("resource", lack.Name, lack.Text));

        total = total.AllocatableTo(role);
        yield return _demand.ShortagesIn(agent, total)
            .Select(lack => Obstacle.Has("role", role, $"{lack.Text} for role '{role}', because of {_demand.RoleLimits}"));

        if (_limitsAlone is not null)
        {
            yield return _demand.ShortagesIn(agent, WithinQuota(total, _limitsAlone))
                .Select(lack => Obstacle.Is("quota", role, $"ruled out, because a quota limit allows role '{role}' {lack.Text} in all"));
        }

        if (_demand.Checkpoint && !agent.Info.Checkpoint) yield return [Obstacle.Has("checkpoint", "", "checkpointing turned off")];
        var lacking = AgentEligibility.RestrictionsOf(agent.Info) & ~_demand.Capabilities;
        if (lacking != AgentRestrictions.None)
        {
            var capability = lacking.HasFlag(AgentRestrictions.Remote) ? "REGION_AWARE" : "GPU_RESOURCES";
            yield return [Obstacle.Is("capability", capability, $"offered only to frameworks with {capability}")];
        }

        if (_supply.OutageOf(agent) is { } outage) yield return [outage];

        var free = FreeFor(role, agent);
        yield return _demand.CheckAvailability(agent, free);
        yield return _demand.ShortagesIn(agent, free).Select(lack => Obstacle.Has("used", lack.Name, $"{lack.Text} free"));
        if (!IsOffered(free)) yield return [TooSmallToOffer];

        var allowed = WithinQuota(free, _quotaWithoutOffers);
        yield return _demand.ShortagesIn(agent, allowed).Select(lack => OverQuota(lack.Text));
        if (!IsOffered(allowed)) yield return [OverQuota("too little for an offer")];

        var held = _supply.Orders.Holds.GetValueOrDefault(agent.Info.Id!.Value.Value);
        if (!held.IsEmpty && !Suffices(agent, free - free.Intersect(held)))
        {
            yield return [Obstacle.Is("hold", "", "held for waiting work, as 'mesos queue' shows")];
        }

        var offers = agent.OfferedShares.Where(offer => IsForeign(offer) && !offer.Resources.Intersect(free).IsEmpty).ToList();
        var rest = offers.Aggregate(free, (left, offer) => left - offer.Resources.NonShared).Allocatable;
        if (!Suffices(agent, rest)) yield return offers.Select(offer => HeldBy(offer, _supply, _viewer));
        if (!Suffices(agent, WithinQuota(rest, _quotaWithOffers)))
        {
            yield return [Obstacle.Is("offer", "", $"held back, because offers to other frameworks fill the quota of role '{role}'")];
        }
    }

    private bool IsOffered(Resources resources) => _demand.TakesRemainders || AllocationSlave.IsOfUse(resources);

    private bool Suffices(SlaveView agent, Resources resources) => IsOffered(resources) && !_demand.ShortagesIn(agent, resources).Any();

    private bool IsForeign(FrameworkShare offer) => offer.Holder.FrameworkId != _demand.Framework;

    private Resources WithinQuota(Resources resources, QuotaLedger? quota) =>
        quota is null ? resources : resources - quota.Excess(quota.AccountOf(_demand.Role), resources);

    private Obstacle OverQuota(string left) =>
        Obstacle.Is("quota", _demand.Role, $"held back, because quota leaves role '{_demand.Role}' {left}");

    private static Obstacle HeldBy(FrameworkShare offer, Supply supply, ViewFilter viewer) =>
        supply.Frameworks.TryGetValue(offer.Holder.FrameworkId, out var holder) && viewer.Shows(holder)
            ? Obstacle.Is("offer", offer.Holder.FrameworkId.Value, $"in an offer that framework '{holder.Name}' holds")
            : Obstacle.Is("offer", "", "in an offer that another framework holds");
}
