using System.Net;
using System.Net.Sockets;
using MesosOrleans.Router.Names;
using MesosOrleans.Router.Proxy;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router;

/// <summary>Applies an agent's commands to the tables, and keeps exactly those ports bound that the tables ask for.</summary>
internal sealed class RouterServer : IDisposable
{
    private readonly RouteTable _table = new();
    private readonly DnsZone _zone = new();
    private readonly Dictionary<object, IDisposable> _listeners = [];
    private readonly List<PortProblem> _problems = [];
    private readonly Lazy<HttpFrontend> _http;
    private volatile RouterSettings? _settings;
    private volatile IPNetwork[] _localNetworks = [];

    public RouterServer() => _http = new(() => new(_table));

    public RouterStatus Apply(RouterCommand command)
    {
        if (command.Settings is { } settings)
        {
            (_settings, _table.MaxConnections) = (settings, settings.MaxConnections);
            _localNetworks = Array.ConvertAll(settings.LocalNetworks, IPNetwork.Parse);
        }

        var routesChanged = false;
        foreach (var key in command.Removed.Concat(command.Retained is { } kept ? _table.Keys.Except(kept) : []).ToList())
        {
            routesChanged |= _table.Set(key, null);
            _zone.Set(key, null);
        }

        foreach (var entry in command.Entries)
        {
            routesChanged |= _table.Set(entry.Key, entry);
            if (_settings?.Dns is [_, ..]) _zone.Set(entry.Key, entry);
        }

        if (_settings is not null && (routesChanged || command.Settings is not null)) Bind(_settings);
        return new(RouterClient.Build, [.. _problems], command.Settings is null ? [] : [.. _table.Traffic()]);
    }

    public void Dispose()
    {
        foreach (var listener in _listeners.Values) listener.Dispose();
        if (_http.IsValueCreated) _http.Value.Dispose();
    }

    private void Bind(RouterSettings settings)
    {
        _problems.Clear();
        var wanted = Wanted(settings).DistinctBy(one => one.Key).ToList();
        foreach (var key in _listeners.Keys.Except(wanted.Select(one => one.Key)).ToList())
        {
            _listeners[key].Dispose();
            _listeners.Remove(key);
        }

        foreach (var (key, address, open) in wanted.Where(one => !_listeners.ContainsKey(one.Key)))
        {
            try
            {
                _listeners[key] = open(address);
            }
            catch (SocketException e)
            {
                _problems.Add(new(address.Port, $"cannot listen on {address}: {e.Message}"));
            }
        }
    }

    private IEnumerable<(object Key, IPEndPoint Address, Func<IPEndPoint, IDisposable> Open)> Wanted(RouterSettings settings)
    {
        foreach (var link in settings.Links)
            yield return (link, new(IPAddress.Parse(link.Ip), link.Port), at => new Listener(at, client => ServeLink(client, link)));
        foreach (var dns in settings.Dns)
            yield return (dns, IPEndPoint.Parse(dns), at => new DnsServer(at, _zone, client => IsLocal(client, at) ? Forwarders() : []));
        foreach (var port in _table.Ports)
        {
            if (settings.ReservedPorts.Any(range => range.First <= port && port <= range.Last))
            {
                _problems.Add(new(port, $"port {port} is kept for the agent and its tasks; publish another port"));
                continue;
            }

            // A router that carries only TCP saves the memory of a web server.
            if (_table.FindTcp(port) is null) _ = _http.Value;
            var address = new IPEndPoint(IPAddress.Parse(settings.PublishIp), port);
            yield return (address, address, at => new Listener(at, client => ServePublished(client, port), settings.MaxConnections * 4));
        }
    }

    private IPEndPoint[] Forwarders() => Array.ConvertAll(_settings!.Forwarders, IPEndPoint.Parse);

    /// <summary>Linux delivers packets for a bridge's address from any interface, so binding that address keeps nobody out.</summary>
    private bool IsLocal(IPAddress client, IPEndPoint own) =>
        IPAddress.IsLoopback(client) || client.Equals(own.Address) || _localNetworks.Any(network => network.Contains(client));

    private Task ServeLink(Socket client, ServiceLink link) =>
        IsLocal(((IPEndPoint)client.RemoteEndPoint!).Address, (IPEndPoint)client.LocalEndPoint!) && _table.Find(link.Service) is { } service
            ? TcpRelay.Run(client, service, link.PortName, _table.MaxConnections)
            : Task.CompletedTask;

    private Task ServePublished(Socket client, int port) => _table.FindTcp(port) is { } route
        ? TcpRelay.Run(client, route.Upstream, route.Published.PortName, _table.MaxConnections)
        : _http.Value.Serve(client);
}
