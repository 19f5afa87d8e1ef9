namespace MesosOrleans.Routing;

/// <summary>Where one port of one copy listens.</summary>
public sealed record CopyAddress(string TaskId, string AgentIp, string Host, int Port)
{
    /// <summary>If not 0, this address is a <see cref="Tunnel"/>, and the copy listens on this port behind it.</summary>
    public int TunnelTo { get; init; }
}

/// <summary>Decides which port of which copies gets the traffic of an address.</summary>
public static class CopyPorts
{
    /// <summary>Null if the copy has no such port that this machine can reach. An empty name means the protocol's first port.</summary>
    public static CopyAddress? Find(TaskEndpoint task, string portName, bool isUdp)
    {
        var protocol = isUdp ? "udp" : "tcp";
        var port = Array.Find(task.Ports, one => one.Protocol == protocol && (portName == "" || one.Name == portName));
        var host = port is { IsOnHost: true } ? task.AgentIp : task.ContainerIp;
        return port is null || host is null ? null : new(task.TaskId, task.AgentIp, host, port.Number);
    }

    /// <summary>Where a connection to <c>NAME:number</c> goes. Null if this machine has no way to that port of the copy.</summary>
    public static CopyAddress? FindByNumber(TaskEndpoint task, int number)
    {
        var hasOwnAddress = task.ContainerIp is not null && task.ContainerIp != task.AgentIp;
        var direct = hasOwnAddress ? new CopyAddress(task.TaskId, task.AgentIp, task.ContainerIp!, number) : null;
        if (direct is not null && task.IsAddressLocal)
        {
            return direct;
        }

        if (Array.Find(task.Ports, port => port is { Protocol: "tcp", IsOnHost: true } && port.Declared == number) is { } mapped)
        {
            return new(task.TaskId, task.AgentIp, task.AgentIp, mapped.Number);
        }

        var tunnel = Array.Find(task.Ports, port => port.Protocol == Tunnel.Protocol);
        return tunnel is null ? direct : new(task.TaskId, task.AgentIp, task.AgentIp, tunnel.Number) { TunnelTo = number };
    }

    /// <summary>
    /// Each copy serves an address as its own version has published it, so old copies serve until new ones can. While no copy's version
    /// has the address, as at the start of an update that adds it, all copies that have its port serve it.
    /// </summary>
    public static List<(CopyAddress Address, CopyRoute Route)> Serving(PublishedRoute route, TaskEndpoint[] tasks)
    {
        var own = Resolve(tasks, task => Array.Find(task.Routes ?? [], one => IsSameAddress(one, route)));
        return own.Count > 0 ? own : Resolve(tasks, _ => route.ForAnyCopy());
    }

    private static List<(CopyAddress, CopyRoute)> Resolve(TaskEndpoint[] tasks, Func<TaskEndpoint, CopyRoute?> routeOf)
    {
        List<(CopyAddress, CopyRoute)> found = [];
        foreach (var task in tasks)
        {
            if (routeOf(task) is not { } route) continue;
            if (Find(task, route.PortName, route.Protocol == RouteProtocol.Udp) is { } address) found.Add((address, route));
        }

        return found;
    }

    private static bool IsSameAddress(CopyRoute own, PublishedRoute route) =>
        own.Port == route.Port && own.Host == route.Host && own.Path == route.Path && KindOf(own.Protocol) == KindOf(route.Protocol);

    private static RouteProtocol KindOf(RouteProtocol protocol) => protocol == RouteProtocol.Http2 ? RouteProtocol.Http : protocol;
}
