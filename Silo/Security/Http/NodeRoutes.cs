using MesosOrleans.Api;
using MesosOrleans.Authentication;
using MesosOrleans.Http;
using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Security;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Http.Api;

namespace MesosOrleans.Silo.Security.Http;

internal sealed class NodeRoutes(
    ApiRequest request, AccessStore store, IGrainFactory grains, ISiloGateways gateways, MachineRetirement retirement)
{
    public async Task<IResult> Answer()
    {
        request.RefuseUnreadParameters();
        var (view, stored) = (await store.Refresh(), await store.Nodes([null]));
        var agents = (await grains.Registrar().Read()).Slaves
            .Where(agent => agent.Principal?.StartsWith(AccessRules.AgentPrefix, StringComparison.Ordinal) == true)
            .ToLookup(agent => agent.Principal![AccessRules.AgentPrefix.Length..]);
        NodeAnswer[] nodes =
        [
            .. view.State.Silos.Select(silo => new NodeAnswer(silo.Address, JoinToken.Silo, silo.Names, null)),
            .. stored.Values.Where(node => !view.IsRemoved(node.Id) || agents.Contains(node.Id))
                .Select(node => new NodeAnswer(node.Id, view.IsRemoved(node.Id) ? "removed" : JoinToken.Agent, node.Names, node.Expires)),
            // A restored backup can lack the record of an agent that has registered.
            .. agents.ExceptBy(stored.Keys, one => one.Key).Select(one => new NodeAnswer(one.Key, "agent", [one.First().Hostname], null)),
        ];
        if (request is { Method: "GET", Parts: [] }) return ApiRequest.Json(nodes);
        if (request is not { Method: "DELETE", Parts: [var name] }) throw request.NoRoute();
        var host = AccessRules.Normalize(name)[0];
        return ApiRequest.Json(Array.FindAll(nodes, one => one.Id == name || one.Names.Contains(host)) switch
        {
            [] => throw ApiException.NotFound("Node", name),
            [{ Kind: JoinToken.Silo } silo] => await RemoveSilo(silo.Id),
            [var node] => await Remove(node, stored, [.. agents[node.Id]]),
            var all => throw new ApiException(409, $"{name} has several nodes; name one: {string.Join(" ", all.Select(n => n.Id))}"),
        });
    }

    private async Task<MessageAnswer> RemoveSilo(string address)
    {
        if (gateways.Masters.Contains(address)) throw new ApiException(409, $"Stop the silo {address} first");
        await store.Change(state => state with { Silos = state.Silos.RemoveAll(silo => silo.Address == address) });
        return await request.Publish($"Removed the silo {address}. Erase its work directory, which still holds the cluster's keys.");
    }

    private async Task<MessageAnswer> Remove(NodeAnswer node, IReadOnlyDictionary<string, StoredNode> stored, SlaveInfo[] agents)
    {
        foreach (var agent in request.Flag("force") || node.Kind == "removed" ? [] : agents)
        {
            // An agent that does not answer may have data (invariant 11).
            var shown = await grains.Slave(agent.Id!.Value).Summarize();
            if (!shown.Connected || !shown.Used.IsEmpty || shown.ConvertedTotal is { Volumes.IsEmpty: false })
            {
                throw new ApiException(409, $"{agent.Hostname} {(shown.Connected ? "has" : "does not answer, and may have")} tasks or "
                    + "volumes, which the cluster would lose; drain it and move its data, or give --force");
            }
        }

        var record = stored.GetValueOrDefault(node.Id);
        var token = record?.Token;
        var mayBeConnected = await MayBeConnected(agents);
        var revokes = true;
        await store.Change(
            (state, records) =>
            {
                var holders = records.GetAll(RecordKinds.NodeName);
                revokes = record is null || NodeRemoval.MustRevokeToken(
                    record, name => stored.GetValueOrDefault(holders.GetValueOrDefault(name, "")), mayBeConnected);
                foreach (var id in records.GetAll(RecordKinds.Node).Keys) records.Delete(RecordKinds.Node, id);
                foreach (var (name, _) in holders.Where(one => one.Value == node.Id)) records.Delete(RecordKinds.NodeName, name);

                var without = state with { RemovedNodes = [.. state.RemovedNodes.Union([node.Id])] };
                return Task.FromResult(revokes ? AccessRules.Revoke(without, token) : without);
            },
            [(RecordKinds.Node.Name, node.Id), .. node.Names.Select(name => (RecordKinds.NodeName.Name, name))]);
        foreach (var agent in agents)
        {
            await grains.Slave(agent.Id!.Value).MarkGone(agent);
            await retirement.Announce(agent, request.Principal ?? "operator");
        }

        return await request.Publish($"Removed the node {node.Id} at {node.Names[0]}. {DescribeToken(token, revokes)}");
    }

    /// <summary>A grain that does not answer must not keep a forced removal from ending the node's access.</summary>
    private async Task<bool> MayBeConnected(SlaveInfo[] agents)
    {
        try
        {
            var shown = await Task.WhenAll(agents.Select(agent => grains.Slave(agent.Id!.Value).Summarize()));
            return shown.Any(agent => agent.Connected);
        }
        catch (Exception e) when (ApiEndpoints.IsOutage(e))
        {
            return true;
        }
    }

    private static string DescribeToken(string? token, bool isRevoked)
    {
        if (token is null) return "Revoke any token that it knows.";

        return isRevoked
            ? $"The token {token} that it joined with is no longer valid."
            : $"Another node has joined at its address, so its token {token} was not revoked. If that is another machine, revoke it.";
    }
}
