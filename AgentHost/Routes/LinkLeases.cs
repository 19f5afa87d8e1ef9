using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Serialization;
using MesosOrleans.Routing;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>The services that one container uses, with the local ports and the variables that it was given for them.</summary>
internal sealed record LinkLease(string[] Uses, ServiceLink[] Links, Dictionary<string, string> Variables);

/// <summary>Gives out the router's local ports. A port stays with its service until the last container that knows it has ended.</summary>
internal sealed class LinkLeases
{
    private readonly ConcurrentDictionary<string, LinkLease> _leases = [];
    private readonly string _folder;
    private readonly (int First, int Last) _range;

    public LinkLeases(string directory, (int, int) range)
    {
        (_folder, _range) = ($"{directory}/leases", range);
        foreach (var file in Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*.json") : [])
            RouteStore.Try(() => _leases[Path.GetFileNameWithoutExtension(file)] = Read(file));

        static LinkLease Read(string file) => JsonSerializer.Deserialize(File.ReadAllText(file), AgentFilesJson.Default.LinkLease)!;
    }

    public string[] Uses => [.. _leases.Values.SelectMany(lease => lease.Uses).Distinct()];

    public ServiceLink[] Links => [.. _leases.Values.SelectMany(lease => lease.Links).Distinct()];

    public LinkLease? Find(string container) => _leases.GetValueOrDefault(container);

    /// <summary>Makes the agent follow these services, before their ports are known.</summary>
    public void Request(string container, string[] uses) => _leases[container] = new(uses, [], []);

    public LinkLease Grant(string container, RouteEntry[] services, string ip, IEnumerable<Protocol.Label>? prefixes = null)
    {
        var (all, own, variables) = (Links.ToList(), new List<ServiceLink>(), new Dictionary<string, string>());
        foreach (var service in services)
        {
            AddVariables(RouteLabels.PrefixOf(service.Key), service);
        }

        foreach (var (prefix, id) in prefixes ?? [])
        {
            AddVariables(prefix, Array.Find(services, service => service.Key == id)!);
        }

        return Store(container, new([.. services.Select(service => service.Key)], [.. own], variables));

        void AddVariables(string prefix, RouteEntry service)
        {
            (variables[$"{prefix}_HOST"], variables[$"{prefix}_PORT"]) = (ip, Link(service.Key, ""));
            foreach (var name in RouteLabels.NamedPorts(service.Ports))
                variables.TryAdd($"{prefix}_PORT_{RouteLabels.VariablePart(name)}", Link(service.Key, name));
        }

        string Link(string service, string portName)
        {
            // One container must not use up the range (invariant 12).
            if (own.Count > Math.Max(16, (_range.Last - _range.First) / 16))
                throw new ContainerizerException("the services in 'uses' have too many ports for this agent's --router_ports");
            var link = all.Find(one => (one.Service, one.PortName, one.Ip) == (service, portName, ip))
                ?? new(service, portName, ip, FreePort(all, ip));
            if (!own.Contains(link)) own.Add(link);
            all.Add(link);
            return $"{link.Port}";
        }
    }

    /// <summary>Adds a virtual address for each of these services to the container's lease. They all share one port.</summary>
    public ServiceLink[] GrantAddresses(string container, IEnumerable<string> services, string ip)
    {
        var all = Links.ToList();
        var known = all.FindAll(link => link.Address is not null && link.Ip == ip);

        // The port decides the block of addresses, so no agent may have it on any address of the machine.
        var port = known is [var first, ..] ? first.Port : FreePort(all, IPAddress.Any.ToString());
        var free = new Queue<string>(VirtualAddresses.In(port).Except(known.Select(link => link.Address!)));
        ServiceLink[] links = [.. services.Select(service => known.Find(link => link.Service == service) ?? New(service))];
        Extend(container, links);
        return links;

        ServiceLink New(string service) => free.TryDequeue(out var address)
            ? new(service, ServiceLink.AnyPort, ip, port) { Address = address }
            : throw new ContainerizerException("this agent has no address left for the services of the group");
    }

    public void Extend(string container, ServiceLink[] links)
    {
        var lease = Find(container) ?? new([], [], []);
        string[] uses = [.. lease.Uses.Union(links.Select(link => link.Service))];
        Store(container, lease with { Uses = uses, Links = [.. lease.Links, .. links] });
    }

    public void RemoveAddresses(string container)
    {
        if (Find(container) is { } lease) Store(container, lease with { Links = Array.FindAll(lease.Links, link => link.Address is null) });
    }

    public void Sweep(Func<string, bool> isAlive)
    {
        foreach (var container in _leases.Keys.Where(container => !isAlive(container)))
        {
            _leases.TryRemove(container, out _);
            RouteStore.Try(() => File.Delete($"{_folder}/{container}.json"));
        }
    }

    private LinkLease Store(string container, LinkLease lease)
    {
        RouteStore.Write($"{_folder}/{container}.json", JsonSerializer.Serialize(lease, AgentFilesJson.Default.LinkLease));
        return _leases[container] = lease;
    }

    /// <summary>The choice is random, because several agents may share a machine.</summary>
    private int FreePort(List<ServiceLink> taken, string ip)
    {
        foreach (var port in Enumerable.Range(_range.First, _range.Last - _range.First + 1)
            .Except(taken.Select(link => link.Port)).Shuffle())
        {
            using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
            try
            {
                probe.Bind(new IPEndPoint(IPAddress.Parse(ip), port));
                return port;
            }
            catch (SocketException)
            {
                // Another program has this port.
            }
        }

        throw new ContainerizerException($"no port of --router_ports={_range.First}-{_range.Last} is free; widen the range");
    }
}
