using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Telemetry;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>
/// Restores what other programs take from the networks of running containers. A reload of the firewall removes all rules, and a network
/// manager may delete a bridge. Neither tells the agent, so it polls while it has such containers.
/// </summary>
internal sealed partial class NetworkRepair(
    NetworkStore store, CniRuntime cni, BuiltInBridge bridge, LoopbackGuard loopback, EngineNetworks engine, Iptables iptables,
    FailureInstruments failures, TimeProvider time, ILogger<NetworkRepair> log) : BackgroundService
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);

    private readonly ConcurrentDictionary<ContainerId, Watched> _watched = new();

    /// <summary>The container must have joined all its networks.</summary>
    public void Watch(ContainerId container, NetworkRecord record) => _watched[container] = new(container, record);

    /// <summary>Waits for a repair that is under way, which would otherwise bring back what the release removes.</summary>
    public async Task Forget(ContainerId container)
    {
        if (_watched.TryRemove(container, out var watched)) await watched.Turn.WaitAsync();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(PollInterval, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            if (engine.IsInUse || !_watched.IsEmpty) await Attempt("the loopback's guard", loopback.EnsureIfExposed);
            if (!_watched.IsEmpty) await Attempt("container networks", RepairAll);
        }
    }

    private async Task RepairAll()
    {
        // The list comes first, so that the readings below include what each of its containers has made.
        var all = _watched.Values.ToList();
        var networks = all.SelectMany(one => one.Networks).ToList();
        if (networks.Exists(bridge.Serves)) await bridge.EnsureRules();
        var ports = MachineNetwork.BridgePorts();
        var rules = networks.Exists(network => network.HasNatRules) ? await iptables.ReadNat() : NatRules.None;
        foreach (var watched in all)
        {
            if (!await watched.Turn.WaitAsync(TimeSpan.Zero)) continue;
            await Attempt($"the network of container {watched.Id.Value}", () => Repair(watched, ports, rules));
            watched.Turn.Release();
        }
    }

    private async Task Repair(Watched watched, HashSet<string> bridgePorts, NatRules rules)
    {
        var id = watched.Id;
        foreach (var network in watched.Record.Networks)
        {
            var call = new CniCall(id.Value, store.NamespaceOf(id), network.Interface, cni.SearchPathOf(watched.Record));
            if (network.BridgePort is { } port && !bridgePorts.Contains(port))
            {
                await cni.Rejoin(call, network);
                store.Write(id, watched.Record);
                LogRepaired(log, "link to its bridge", id.Value);
            }
            else if (await cni.RestoreRules(call, network, rules))
            {
                LogRepaired(log, "firewall rules", id.Value);
            }
        }
    }

    private async Task Attempt(string what, Func<Task> repair)
    {
        try
        {
            await repair();
        }
        catch (Exception e)
        {
            failures.NetworkRepairs.Add(1);
            LogNotRepaired(log, what, e.Message);
        }
    }

    [LoggerMessage(7602, LogLevel.Warning, "Restored the {What} that another program had taken from container {Container}")]
    private static partial void LogRepaired(ILogger log, string what, string container);

    [LoggerMessage(7603, LogLevel.Warning, "Cannot check or repair {What}: {Problem}")]
    private static partial void LogNotRepaired(ILogger log, string what, string problem);

    private sealed record Watched(ContainerId Id, NetworkRecord Record)
    {
        /// <summary>A copy for use without the turn, because the release empties the record's lists of plugins.</summary>
        public List<JoinedNetwork> Networks { get; } = Record.Networks.ConvertAll(network => network.Copy());

        public SemaphoreSlim Turn { get; } = new(1);
    }
}
