using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>
/// Gives each mapped host port to one container, because portmap accepts a second mapping and lets the older one win. A port can be
/// offered again while it is still mapped: a pod's tasks end before their executor, and a <c>DEL</c> may fail.
/// </summary>
internal sealed class HostPortClaims(TimeProvider time)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(uint Port, string Protocol), ContainerId> _owners = [];
    private TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Takes all of the ports, as soon as they are free.</summary>
    /// <exception cref="ContainerizerException">One is still mapped after the timeout.</exception>
    public async Task Claim(ContainerId container, IEnumerable<NetworkInfo> networks, TimeSpan timeout, CancellationToken cancel)
    {
        var (ports, deadline) = (PortsOf(networks), time.GetUtcNow() + timeout);
        while (true)
        {
            Task released;
            var left = deadline - time.GetUtcNow();
            lock (_gate)
            {
                if (ports.FindIndex(_owners.ContainsKey) is not (>= 0 and var taken))
                {
                    foreach (var port in ports) _owners[port] = container;
                    return;
                }

                released = left > TimeSpan.Zero ? _released.Task : throw new ContainerizerException(
                    $"host port {ports[taken].Port} is still mapped to container {_owners[ports[taken]].Value}; use another port");
            }

            await released.WaitAsync(left, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancel.ThrowIfCancellationRequested();
        }
    }

    /// <summary>The mapped ports among these. A process on the host's network could bind one, and would never get its traffic.</summary>
    public List<uint> MappedAmong(Values.Ranges? ports)
    {
        if (ports is not { } ranges) return [];

        lock (_gate) return [.. _owners.Keys.Select(key => key.Port).Where(port => ranges.Contains(port))];
    }

    /// <exception cref="ContainerizerException">One is still mapped after the timeout.</exception>
    public async Task AwaitUnmapped(Values.Ranges? ports, TimeSpan timeout, CancellationToken cancel)
    {
        var deadline = time.GetUtcNow() + timeout;
        while (true)
        {
            Task released;
            lock (_gate) released = _released.Task;
            if (MappedAmong(ports) is not [var port, ..]) return;

            var left = deadline - time.GetUtcNow();
            if (left <= TimeSpan.Zero) throw new ContainerizerException($"host port {port} is still mapped to another container");

            await released.WaitAsync(left, time, cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancel.ThrowIfCancellationRequested();
        }
    }

    public void Restore(ContainerId container, IEnumerable<NetworkInfo> networks)
    {
        lock (_gate) PortsOf(networks).ForEach(port => _owners[port] = container);
    }

    public void Release(ContainerId container)
    {
        lock (_gate)
        {
            foreach (var (port, _) in _owners.Where(one => one.Value == container).ToList()) _owners.Remove(port);
            _released.SetResult();
            _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private static List<(uint Port, string Protocol)> PortsOf(IEnumerable<NetworkInfo> networks) =>
        [.. networks.SelectMany(network => network.PortMappings).Select(one => (one.HostPort, ContainerNetworks.ProtocolOf(one)))];
}
