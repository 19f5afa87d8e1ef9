using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Walks the plugins of one network for one container, as the CNI specification asks of a runtime.</summary>
internal sealed class CniRuntime(CniPluginClient plugins, Iptables iptables, TimeProvider time)
{
    private const int AddAttempts = 3;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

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
                if (await Delete(call, network with { Plugins = [.. network.Plugins] }, insists: true) is not null) throw;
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
                if (plugin["ipMasq"]?.ToString() == "true") await iptables.RemoveMasquerade($"{plugin["name"]}", call.Container);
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

    private async Task AddOnce(CniCall call, JoinedNetwork network, CancellationToken cancel)
    {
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
            if (CniNetwork.MapsPorts(plugin) && plugin[CniNetwork.ExcludedDevices] is JsonArray devices)
                await iptables.Exclude($"{plugin["name"]}", call.Container, devices.Select(device => $"{device}"));
        }
    }
}
