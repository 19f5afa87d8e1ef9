using System.Net;

namespace MesosOrleans.Routing;

/// <summary>
/// Cuts a row to the addresses that are valid on one machine. Two machines may give the same address to different containers, so that of
/// another machine's container counts only if it cannot be one of this machine's own.
/// </summary>
/// <param name="machine">Null takes every task for one of this machine.</param>
/// <param name="localNetworks">The subnets of this machine's containers.</param>
public sealed class LocalView(RouterMachine? machine, IReadOnlyList<IPNetwork> localNetworks)
{
    public RouteEntry Of(RouteEntry entry) => Array.Exists(entry.Tasks, IsOutOfReach)
        ? entry with { Tasks = [.. entry.Tasks.Select(Reachable).OfType<TaskEndpoint>()] }
        : entry;

    private TaskEndpoint? Reachable(TaskEndpoint task)
    {
        if (!IsOutOfReach(task)) return task;

        var onHost = Array.FindAll(task.Ports, port => port.IsOnHost);
        if (onHost is []) return null;

        // A route without a port's name means the first port, which must not silently become another.
        var ports = task.Ports.Select(port => port.IsOnHost ? port : port with { Number = 0 });
        return task with { ContainerIp = null, Ports = [.. ports] };
    }

    private bool IsOutOfReach(TaskEndpoint task)
    {
        if (machine is null || task.AgentId == machine.AgentId || task.AgentIp == machine.Ip) return false;
        if (task.ContainerIp == task.AgentIp || !IPAddress.TryParse(task.ContainerIp, out var address)) return false;

        return task.IsAddressLocal || localNetworks.Any(network => network.Contains(address));
    }
}
