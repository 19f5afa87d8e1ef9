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

    public LinkLease Grant(string container, RouteEntry[] services, string ip)
    {
        var (all, own, variables) = (Links.ToList(), new List<ServiceLink>(), new Dictionary<string, string>());
        foreach (var service in services)
        {
            var prefix = RouteLabels.PrefixOf(service.Key);
            (variables[$"{prefix}_HOST"], variables[$"{prefix}_PORT"]) = (ip, Link(service.Key, ""));
            foreach (var name in service.Ports.Where(name => name != "" && (name != "default" || service.Ports.Length > 1)))
                variables.TryAdd($"{prefix}_PORT_{RouteLabels.VariablePart(name)}", Link(service.Key, name));
        }

        var lease = new LinkLease([.. services.Select(service => service.Key)], [.. own], variables);
        RouteStore.Write($"{_folder}/{container}.json", JsonSerializer.Serialize(lease, AgentFilesJson.Default.LinkLease));
        return _leases[container] = lease;

        string Link(string service, string portName)
        {
            // One container must not use up the range (invariant 12).
            if (own.Count > Math.Max(16, (_range.Last - _range.First) / 16))
                throw new ContainerizerException("the services in 'uses' have too many ports for this agent's --router_ports");
            own.Add(all.Find(one => (one.Service, one.PortName, one.Ip) == (service, portName, ip))
                ?? new(service, portName, ip, FreePort(all, ip)));
            all.Add(own[^1]);
            return $"{own[^1].Port}";
        }
    }

    public void Sweep(Func<string, bool> isAlive)
    {
        foreach (var container in _leases.Keys.Where(container => !isAlive(container)))
        {
            _leases.TryRemove(container, out _);
            RouteStore.Try(() => File.Delete($"{_folder}/{container}.json"));
        }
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
