using MesosOrleans.Machines;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Security;
using MesosOrleans.Services;
using MesosOrleans.Silo.Services;
using MesosOrleans.Slaves;

namespace MesosOrleans.Silo.Security;

/// <summary>Carries out the end of an agent's node, whichever way of <see cref="NodeLife"/> has led to it.</summary>
internal sealed partial class NodeRetirement(
    AccessStore store, IGrainFactory grains, RegistryRecordsClient registry, RecordCodec codec, MachineRetirement machines,
    TimeProvider time, ILogger<NodeRetirement> log)
{
    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(15), PollInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>The registry's agents, by their nodes.</summary>
    public async Task<ILookup<string, SlaveInfo>> AgentsByNode() =>
        (await grains.Registrar().Read()).Slaves.Where(agent => NodeLife.NodeOf(agent) is not null).ToLookup(one => NodeLife.NodeOf(one)!);

    /// <summary>Asks the agents' grains. A grain that has not heard from its agent does not know even its name.</summary>
    public Task<SlaveView[]> Inspect(IEnumerable<SlaveInfo> agents) => Task.WhenAll(agents.Select(async agent =>
    {
        var shown = await grains.Slave(agent.Id!.Value).Summarize();
        return shown with { Info = agent, UnreachableSince = (await RetentionOf(agent)).UnreachableSince };
    }));

    /// <summary>Why the cluster could lose data with the node, or null.</summary>
    public async Task<string?> VolumeProblem(SlaveView[] agents, string[] names)
    {
        var owners = await VolumeOwners.Read(grains, agents);
        foreach (var agent in agents)
        {
            var replaced = ReplacedVolumeText.OfMachine(agent.Info.Hostname, agent.Total.Volumes, volume => owners?.FindReplaced(volume));
            if (replaced is not null) return replaced;
            if (NodeLife.VolumeProblem(agent, (await RetentionOf(agent.Info)).HasReservations) is { } problem) return problem;
        }

        // Volumes outlast an agent that the registry has dropped, as after /machine/down.
        var records = await registry.Read([.. names.Select(name => (RecordKinds.Machine.Name, (string?)name))]);
        foreach (var (name, machine) in codec.GetAll(records, RecordKinds.Machine))
        {
            foreach (var agent in machine.Agents.Where(agent => !agent.Volumes.IsEmpty))
            {
                if (await grains.Registrar().Find(agent.Id) is null) return NodeLife.DescribeLeftVolume(name, agent.Volumes[0]);
            }
        }

        return null;
    }

    /// <summary>The node's record outlasts its agents, so that a repeated call finishes what a failure has left.</summary>
    public async Task Retire(string node, string[] names, SlaveInfo[] agents, string by)
    {
        await MarkGone(agents, by);
        await Delete(node, names, (state, _) => AccessRules.Bar(state, node));
        try
        {
            await Forget(agents, names);
        }
        catch (Exception e)
        {
            LogNotForgotten(log, names[0], e.Message);
        }
    }

    /// <summary>Deletes the node's records, and stores the change of the access records with that.</summary>
    /// <param name="node">The node's ID.</param>
    /// <param name="names">The names in its certificate.</param>
    /// <param name="change">Gets the node that claimed each of these names last.</param>
    public Task Delete(string node, string[] names, Func<AccessState, Dictionary<string, string>, AccessState> change) => store.Change(
        (state, records) =>
        {
            var holders = records.GetAll(RecordKinds.NodeName);
            foreach (var id in records.GetAll(RecordKinds.Node).Keys) records.Delete(RecordKinds.Node, id);
            foreach (var (name, _) in holders.Where(one => one.Value == node)) records.Delete(RecordKinds.NodeName, name);
            return Task.FromResult(change(state, holders));
        },
        [(RecordKinds.Node.Name, node), .. names.Select(name => (RecordKinds.NodeName.Name, name))]);

    /// <summary>Marks the agents gone, and frees the budget that their machines hold.</summary>
    public async Task MarkGone(IEnumerable<SlaveInfo> agents, string by)
    {
        foreach (var agent in agents)
        {
            await grains.Slave(agent.Id!.Value).MarkGone(agent);
            await machines.Announce(agent, by);
        }
    }

    /// <summary>Waits until the registry has dropped the agents, and then drops the history of their machines.</summary>
    private async Task Forget(SlaveInfo[] agents, string[] names)
    {
        var began = time.GetTimestamp();
        foreach (var agent in agents)
        {
            while (await grains.Registrar().Find(agent.Id!.Value) is not null)
            {
                if (time.GetElapsedTime(began) > RemovalTimeout) throw new TimeoutException($"the registry still has agent {agent.Id}");

                await Task.Delay(PollInterval, time);
            }
        }

        await grains.Machines().Forget([.. names.Union(agents.Select(agent => agent.Hostname))]);
    }

    private async Task<SlaveRetention> RetentionOf(SlaveInfo agent)
    {
        var id = agent.Id!.Value.Value;
        var records = await registry.Read((RecordKinds.Retention.Name, id));
        return codec.Get(records, RecordKinds.Retention, id) ?? SlaveRetention.None;
    }

    [LoggerMessage(7328, LogLevel.Warning, "The retired machine {Name} stays in 'mesos machines' until its history expires: {Reason}")]
    private static partial void LogNotForgotten(ILogger log, string name, string reason);
}
