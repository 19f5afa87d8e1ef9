using System.Text.Json;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using MesosOrleans.Services;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>Runs the route table from the scheduler to one router, and checks that no row leads to another service or port.</summary>
internal sealed class RouteChecks(SimulatedCluster cluster, SimulatedServices services)
{
    private const string Served = "SERVED_PORT";

    private readonly Dictionary<string, RouteEntry> _rows = [];
    private ServicesActivation? _source;
    private RouteDirectory _directory = null!;
    private RouteCursor _fromScheduler, _fromDirectory;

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

    /// <summary>Does what the endpoints grain and an agent do, without delay.</summary>
    public void Follow(ServicesActivation scheduler)
    {
        if (scheduler != services.Scheduler || scheduler.Machine.Services.Routes is not { } export) return;
        if (scheduler != _source) Subscribe(scheduler);

        var now = cluster.World.GetUtcNow();
        while (export.Next(_fromScheduler, []) is { } update)
        {
            _directory.ApplyServices(update, now);
            _fromScheduler = update.Cursor;
        }

        while (_directory.Pull(_directory.Subscribers["edge"], new(_fromDirectory, [], false, []), now) is { } update)
        {
            Apply(update);
            _fromDirectory = update.Cursor;
        }
    }

    private void Subscribe(ServicesActivation scheduler)
    {
        _source = scheduler;
        _directory = new((_, _) => throw new NotSupportedException());
        _directory.Subscribers["edge"] = new(new SlaveInfo { Hostname = "edge" }, Guid.Empty);
        _fromScheduler = default;
        _fromDirectory = default;
    }

    private void Apply(RouteUpdate update)
    {
        foreach (var key in _rows.Keys.Except(update.Retained ?? [.. _rows.Keys]).ToList()) _rows.Remove(key);
        foreach (var (key, json) in update.Rows)
        {
            _rows.Remove(key);
            if (json is null) continue;

            _rows[key] = JsonSerializer.Deserialize(json, RoutingJson.Default.RouteEntry)!;
            Check(_rows[key]);
        }
    }

    private void Check(RouteEntry row)
    {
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
