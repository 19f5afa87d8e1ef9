using MesosOrleans.Api;
using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Services;
using MesosOrleans.Silo.Waiting;
using MesosOrleans.Waiting;

namespace MesosOrleans.Silo.Problems;

/// <summary>Reads what <see cref="DrainForecast"/> needs. It changes nothing.</summary>
internal sealed class DrainPreview(
    IGrainFactory grains, ClusterReader cluster, SupplyReader supplies, ServicesWaker scheduler, ServiceAccess access,
    AuthorizationService acls)
{
    /// <param name="targets">Host names and agent IDs.</param>
    /// <param name="force">Whether the drain kills what remains at its deadline.</param>
    /// <param name="principal">Who asks.</param>
    /// <param name="cancel">Ends the reading.</param>
    public async Task<DrainEffect[]> Read(IReadOnlyList<string> targets, bool force, string? principal, CancellationToken cancel)
    {
        var (supply, viewer) = (await supplies.Read(cancel), acls.ViewOf(principal));
        var isNamed =
            supply.Agents.ToLookup(one => targets.Intersect([one.Info.Hostname, $"{one.Info.Id}"], StringComparer.OrdinalIgnoreCase).Any());
        var agents = isNamed[true].Select(one => $"{one.Info.Id}").ToHashSet();
        var view = await scheduler.IsUsed() ? await grains.Services().ReadAll() : new();
        var rest = isNamed[false].ToList();
        List<DrainEffect> effects = [];
        foreach (var service in view.Services.Where(one => one.Tasks.Any(IsLeaving) && access.Shows(principal, one.Definition)))
            effects.Add(DrainForecast.Of(service, agents, Place(service), force));

        var registry = await cluster.ReadRegistry(cancel) ?? throw new TimeoutException("the registrar does not answer");
        var frameworks =
            (await cluster.FirstPages(registry, cancel)).Select(page => page.Framework!.Info).ToDictionary(info => info.Id!.Value);
        var copies = view.Services.SelectMany(one => one.Tasks.Concat(one.Stopping)).SelectMany(copy => copy.UnfinishedIds()).ToHashSet();
        foreach (var agent in await cluster.ReadSlaves(registry with { Slaves = [.. isNamed[true].Select(one => one.Info)] }, cancel))
        {
            var shown = viewer.HidesAny ? viewer.Apply(agent, frameworks).Tasks : agent.Tasks;
            effects.AddRange(shown.Where(task => !task.State.IsTerminal() && !copies.Contains(task.TaskId.Value)).Select(DrainForecast.Of));
            if (agent.Tasks.Length - shown.Length is > 0 and var hidden)
                effects.Add(new("unknown", "other teams' work", hidden, "you may not see whether it moves, waits or stops"));
        }

        return [.. effects.GroupBy(one => one with { Tasks = 0 }, (one, all) => one with { Tasks = all.Sum(its => its.Tasks) })
            .OrderBy(one => !one.IsOutage)];

        bool IsLeaving(ServiceTask copy) => agents.Contains(copy.AgentId);

        // Each copy takes its room from those that follow it.
        string? Place(ServiceStatus service)
        {
            if (service.Definition is { EveryAgent: true } or { Volumes.IsEmpty: false }) return null;
            var placed = service.Tasks.RemoveAll(IsLeaving);
            foreach (var copy in service.Tasks.Where(IsLeaving))
            {
                var demand = ServiceWaits.DemandOf(service with { Tasks = placed }) with { Framework = new FrameworkId(view.FrameworkId!) };
                var cordoned = supply.Orders with { Cordons = [.. supply.Orders.Cordons, .. agents] };
                var whole = WaitAnalysis.Explain(demand, supply with { Agents = [.. rest, .. isNamed[true]], Orders = cordoned }, viewer);
                if (whole.Fitting == 0) return rest is [] ? "there is no other agent" : whole.Summary;
                var at = rest.FindIndex(
                    one => WaitAnalysis.Explain(demand, supply with { Agents = [one], Quotas = [] }, viewer).Fitting > 0);
                if (at < 0) continue;
                rest[at] = rest[at] with { Used = rest[at].Used + demand.Amounts };
                placed = placed.Add(copy with { Host = rest[at].Info.Hostname, Attributes = AgentPlace.Of(rest[at].Info).Attributes });
            }

            return null;
        }
    }
}
