using System.Text.Json;
using MesosOrleans.Routing;
using MesosOrleans.Services;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Checks that no row of a router leads to another service or port, and that every router catches up after the faults.</summary>
internal sealed class RouteChecks(SimulatedCluster cluster, SimulatedServices services)
{
    private const string Served = "SERVED_PORT";

    /// <summary>Each release publishes another of its two ports, under another name and protocol.</summary>
    public static ServiceDefinition WithRoute(ServiceDefinition service, int release)
    {
        var isEven = release % 2 == 0;
        var served = isEven ? "even" : "odd";
        return service with
        {
            Task = service.Task with { Ports = [new() { Name = "even" }, new() { Name = "odd" }], Env = [new(Served, served)] },
            Publish = [new() { Port = 80, Protocol = isEven ? "http" : "http2", Host = "web", PortName = served }],
        };
    }

    public string? Unsettled(SimulatedEndpoints endpoints)
    {
        foreach (var machine in services.Machines)
        {
            var current = endpoints.TableFor(machine.Agent!.Info);
            if (current.Count != machine.Routes.Count || current.Any(row => machine.Routes.GetValueOrDefault(row.Key) != row.Value))
                return $"routes: the router of {machine.Name} keeps an outdated table";
        }

        return null;
    }

    public void Check(string json)
    {
        var row = JsonSerializer.Deserialize(json, RoutingJson.Default.RouteEntry)!;
        foreach (var route in row.Routes)
        {
            var serving = CopyPorts.Serving(route, row.Tasks);
            foreach (var (address, own) in serving) Check(row.Key, address, own);
            if (serving.Count < row.Tasks.Count(task => task.Routes is [_, ..])) Violate($"a ready copy of {row.Key} gets no traffic");
        }
    }

    private void Check(string service, CopyAddress address, CopyRoute route)
    {
        var task = services.Tasks.All.FindLast(one => one.Id == address.TaskId);
        var where = $"the row of {service} leads to {address.Host}:{address.Port}";
        if (task?.Service != service || task.Machine?.Hostname != address.Host)
        {
            Violate($"{where}, where {address.TaskId} is no copy of it");
            return;
        }

        var served = task.Variable(Served);
        var isRight = task.Variable($"PORT_{served?.ToUpperInvariant()}") == $"{address.Port}"
            && route.Protocol == (served == "even" ? RouteProtocol.Http : RouteProtocol.Http2);
        if (!isRight) Violate($"{where} with {route.Protocol}, which is not what the version of {task.Id} publishes");
    }

    private void Violate(string message) => cluster.Model.Violate("routes", message);
}
