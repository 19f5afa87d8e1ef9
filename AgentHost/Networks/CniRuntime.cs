using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Flags;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Walks the plugins of one network for one container, as the CNI specification asks of a runtime.</summary>
internal sealed class CniRuntime(
    FlagValues flags, CniPluginClient plugins, Iptables iptables, LoopbackGuard loopback, ConnectionTracker flows, TimeProvider time)
{
    private const int AddAttempts = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    /// <summary>The plugins may have moved while the agent was down.</summary>
    public string SearchPathOf(NetworkRecord record) =>
        string.Join(':', new[] { record.SearchPath, flags.Get(NetworkFlags.PluginsDir) }.Distinct());

    /// <summary>A cancellation lets the running plugin finish, because a killed one may leave what its <c>DEL</c> cannot find.</summary>
    /// <exception cref="CniException">A plugin has failed. <see cref="Delete"/> is owed all the same.</exception>
    public async Task Add(CniCall call, JoinedNetwork network, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await AddOnce(call, network, cancel);
                return;
            }
            catch (CniException e) when (e.IsTransient && attempt < AddAttempts)
            {
                // ADD must not be repeated without a DEL in between.
                if (await Delete(call, network.Copy(), insists: true) is not null) throw;
                (network.Added, network.Result) = (0, null);
                await Task.Delay(RetryDelay, time, cancel);
            }
        }
    }

    /// <summary>Removes the plugins that are done from the network. Returns the first failure, or null.</summary>
    /// <param name="call">The container's parameters.</param>
    /// <param name="network">What it has joined.</param>
    /// <param name="insists">If false, a plugin that has never completed <c>ADD</c> is done even if it fails.</param>
    public async Task<string?> Delete(CniCall call, JoinedNetwork network, bool insists)
    {
        string? failure = null;
        for (var i = network.Plugins.Count - 1; i >= 0; i--)
        {
            var plugin = network.Plugins[i];
            try
            {
                await plugins.Call("DEL", call, plugin, network.Result);
                if (CniNetwork.MapsPorts(plugin)) flows.ForgetFlowsOf(network);
                if (CniNetwork.Masquerades(plugin)) await iptables.RemoveMasquerade($"{plugin["name"]}", call.Container);
            }
            catch (Exception e) when (e is CniException or ContainerizerException)
            {
                failure ??= e.Message;
                if (insists || i < network.Added)
                {
                    // The address stays taken while rules lead to it, or its next owner would get this container's traffic.
                    if (CniNetwork.MapsPorts(plugin)) break;
                    continue;
                }
            }

            network.Plugins.RemoveAt(i);
            if (i < network.Added) network.Added--;
        }

        return failure;
    }

    /// <summary>Leaves the network and joins it again with the same addresses, which the IPAM plugin host-local grants.</summary>
    /// <exception cref="CniException">A plugin has failed, and the next call starts over.</exception>
    public async Task Rejoin(CniCall call, JoinedNetwork network)
    {
        if (await Delete(call, network.Copy(), insists: true) is { } failure) throw new CniException(failure, isTransient: false);
        var again = network.Copy() with { Added = 0, Result = null };
        var addresses = CniResult.Addresses(network.Result).Select(one => JsonValue.Create($"{one.Address}"));
        again.Plugins[0]["args"]!["cni"] = new JsonObject { ["ips"] = new JsonArray([.. addresses]) };
        await AddOnce(call, again, CancellationToken.None);
        network.Result = again.Result;
    }

    /// <summary>Adds the container's IPv4 rules that are missing, and returns whether there were any.</summary>
    public async Task<bool> RestoreRules(CniCall call, JoinedNetwork network, NatRules rules)
    {
        var addresses = CniResult.Addresses(network.Result).FindAll(address => address.IsVersion4);
        if (addresses.Count == 0) return false;
        var hasRestored = false;
        foreach (var plugin in network.Plugins)
        {
            var name = $"{plugin["name"]}";
            if (CniNetwork.MasqueradesInIptables(plugin) && !rules.Masquerades(name, call.Container))
            {
                foreach (var address in addresses) await iptables.RestoreMasquerade(name, call.Container, address);
                hasRestored = true;
            }

            if (CniNetwork.MapsPortsInIptables(plugin) && !rules.MapsPorts(name, call.Container))
            {
                // Unlike other plugins, portmap takes a second ADD, and adds only what is missing.
                await plugins.Call("ADD", call, plugin, network.Result);
                await CompleteMapping(call, network, plugin);
                hasRestored = true;
            }
        }

        return hasRestored;
    }

    private async Task CompleteMapping(CniCall call, JoinedNetwork network, JsonObject plugin)
    {
        if (plugin[CniNetwork.ExcludedDevices] is JsonArray devices)
            await iptables.Exclude($"{plugin["name"]}", call.Container, devices.Select(device => $"{device}"));
        flows.ForgetFlowsPast(network);
    }

    private async Task AddOnce(CniCall call, JoinedNetwork network, CancellationToken cancel)
    {
        // The guard comes before portmap opens the way for the containers that already run. Any other plugin may open it too.
        var isGuarded = network.Plugins.Exists(CniNetwork.MapsPortsInIptables);
        if (isGuarded) await loopback.Ensure();
        foreach (var plugin in network.Plugins)
        {
            cancel.ThrowIfCancellationRequested();
            var result = await plugins.Call("ADD", call, plugin, network.Result) ?? network.Result;
            try
            {
                _ = CniResult.Addresses(result);
            }
            catch (Exception e) when (e is FormatException or InvalidOperationException or ArgumentException)
            {
                throw new CniException($"the CNI plugin '{CniNetwork.TypeOf(plugin)}' gave a bad result: {e.Message}", isTransient: false);
            }

            (network.Added, network.Result) = (network.Added + 1, result);
            if (CniNetwork.MapsPorts(plugin)) await CompleteMapping(call, network, plugin);
        }

        if (!isGuarded) await loopback.EnsureIfExposed();
    }
}
