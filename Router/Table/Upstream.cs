using System.Collections.Concurrent;
using MesosOrleans.Router.Logs;

namespace MesosOrleans.Router.Table;

/// <summary>The copies of one service, with a balancer for each of its addresses.</summary>
internal sealed class Upstream(string service)
{
    /// <summary>A client chooses the port numbers, so only this many of their balancers are kept.</summary>
    private const int MaxNumbers = 64;

    private Dictionary<CopyAddress, Backend> _backends = [];
    private volatile NumberedPorts _numbered = new([]);
    private volatile Dictionary<PublishedRoute, Balancer> _routes = [];
    private volatile Dictionary<string, Balancer> _links = [];
    private Failure _whenEmpty = Failure.NoCopy;

    public string Service => service;

    public TrafficCounters Counters { get; } = new();

    /// <param name="tasks">The copies that this machine can reach.</param>
    /// <param name="routes">What the service publishes here.</param>
    /// <param name="hasOthers">Whether it has further copies, or ports, that this machine cannot reach.</param>
    public void Update(TaskEndpoint[] tasks, PublishedRoute[] routes, bool hasOthers)
    {
        var former = _backends;
        _backends = [];
        _numbered = new(tasks);
        _whenEmpty = hasOthers ? Failure.OutOfReach : Failure.NoCopy;

        var portNames = tasks.SelectMany(task => task.Ports).Select(port => port.Name).Append("").Distinct();
        _links = portNames.ToDictionary(name => name, name => BalancerOf(new(0, RouteProtocol.Tcp, "", "/", name)));
        _routes = routes.Distinct().ToDictionary(route => route, BalancerOf);
        foreach (var (address, backend) in former) backend.IsWithdrawn = !_backends.ContainsKey(address);
        if (former.Values.Any(backend => backend.IsWithdrawn) || former.Count != _backends.Count) Counters.Streak.Forget();

        Balancer BalancerOf(PublishedRoute route) =>
            new([.. CopyPorts.Serving(route, tasks).Select(one => new Target(BackendAt(one.Address), one.Route))], _whenEmpty);

        Backend BackendAt(CopyAddress address)
        {
            if (!_backends.ContainsKey(address)) _backends[address] = former.GetValueOrDefault(address) ?? new(address);
            return _backends[address];
        }
    }

    public Balancer BalancerOf(PublishedRoute route) => _routes.GetValueOrDefault(route) ?? Balancer.Empty;

    public Balancer BalancerOfLink(string portName) => _links.GetValueOrDefault(portName) ?? new([], _whenEmpty);

    /// <summary>The copies for a connection to the service's name in its group.</summary>
    public Balancer BalancerOfNumber(int port)
    {
        var numbered = _numbered;
        var tasks = numbered.Tasks;
        var balancers = numbered.Balancers;
        if (balancers.TryGetValue(port, out var known)) return known;

        var addresses = tasks.Select(task => CopyPorts.FindByNumber(task, port));
        var balancer = Plain(addresses.OfType<CopyAddress>(), tasks is [] ? _whenEmpty : Failure.OutOfReach);
        return balancers.Count < MaxNumbers ? balancers.GetOrAdd(port, balancer) : balancer;
    }

    /// <summary>One port of one container of this machine, for the far end of a tunnel.</summary>
    public Balancer BalancerOfTask(string taskId, int port)
    {
        var task = Array.Find(_numbered.Tasks, one => one.TaskId == taskId);
        var hasOwnAddress = task?.ContainerIp is not null && task.ContainerIp != task.AgentIp;
        return Plain(hasOwnAddress ? [new(taskId, task!.AgentIp, task.ContainerIp!, port)] : [], Failure.NoCopy);
    }

    /// <summary>Counts a failure that reaches a client, and logs it with what the client must not see.</summary>
    public void Report(Failure failure, Backend? backend = null, Exception? reason = null)
    {
        Counters.RecordFailure(failure.Cause);

        // The scheduler itself knows which copies are missing or have left.
        if (failure != Failure.NoCopy && backend is not { IsWithdrawn: true })
        {
            var isUnconnected = failure == Failure.Refused || failure == Failure.Unreachable;
            Counters.Streak.Extend(failure.Cause, backend, isUnconnected && reason is FailureException);
        }

        var where = backend is null ? "" : $" Copy {backend.Address.TaskId} at {backend.Authority}.";
        var why = reason?.InnerException is null ? "" : $" {reason.GetBaseException().Message}";
        FailureLog.Write($"{service} {failure.Cause}", $"{service}: {failure.Cause}: {failure.Message}{where}{why}");
    }

    private static Balancer Plain(IEnumerable<CopyAddress> addresses, Failure whenEmpty)
    {
        var route = new CopyRoute(0, RouteProtocol.Tcp, "", "/", "");
        return new([.. addresses.Select(address => new Target(new(address), route))], whenEmpty);
    }

    private sealed record NumberedPorts(TaskEndpoint[] Tasks)
    {
        public ConcurrentDictionary<int, Balancer> Balancers { get; } = [];
    }
}
