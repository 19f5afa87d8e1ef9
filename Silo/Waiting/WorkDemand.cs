using MesosOrleans.Allocation;
using MesosOrleans.Services;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Waiting;

namespace MesosOrleans.Silo.Waiting;

/// <summary>Passes the questions of <see cref="WaitAnalysis"/> to <see cref="FitRule"/>. It decides nothing itself.</summary>
internal sealed record WorkDemand : Demand
{
    private readonly WaitingWork _work;
    private readonly Func<SlaveView, AgentProfile> _profileOf;

    public WorkDemand(WaitingWork work, Func<SlaveView, AgentProfile> profileOf)
    {
        _work = work;
        _profileOf = profileOf;
        Role = work.Fresh.Task.Role;
        Checkpoint = true;
        TakesRemainders = true;
        Capabilities = AgentRestrictions.Gpus | AgentRestrictions.Remote;
    }

    public override string RoleLimits =>
        _work.Fresh.Task.AcceptedResourceRoles.IsEmpty ? base.RoleLimits : "reservations or acceptedResourceRoles";

    public override IEnumerable<Obstacle> CheckAgent(SlaveView agent) =>
        _work.CheckAgent(ClusterRoom.IdOf(agent), _profileOf(agent)).Select(ToObstacle);

    public override IEnumerable<Obstacle> CheckAvailability(SlaveView agent, Resources free) =>
        FitRule.CheckAvailability(NeedsOn(agent), _profileOf(agent), free).Select(ToObstacle);

    public override IEnumerable<Shortage> ShortagesInAnyRole(SlaveView agent, Resources resources)
    {
        var needs = NeedsOn(agent);
        return FitRule.CheckRoom(needs.Task, Room.InAnyRole(resources, needs)).Select(ToShortage);
    }

    public override IEnumerable<Shortage> ShortagesIn(SlaveView agent, Resources resources)
    {
        var needs = NeedsOn(agent);
        return FitRule.CheckRoom(needs.Task, Room.In(resources, needs)).Select(ToShortage);
    }

    private static Obstacle ToObstacle(Misfit misfit)
    {
        var text = misfit.Describe();
        return text.IsState ? Obstacle.Is(text.Cause, text.Subject, text.Words) : Obstacle.Has(text.Cause, text.Subject, text.Words);
    }

    private static Shortage ToShortage(Misfit misfit)
    {
        var text = misfit.Describe();
        return new(text.Subject, text.Words);
    }

    private WorkNeeds NeedsOn(SlaveView agent) => _work.NeedsOn(ClusterRoom.IdOf(agent), agent.Connected);
}
