using MesosOrleans.Router.Logs;
using MesosOrleans.Router.Network;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router;

/// <summary>What every kind of traffic needs. The agent's commands change it while traffic flows.</summary>
internal sealed class RouterContext
{
    public RouteTable Table { get; } = new();

    public MachineProbes Machines { get; } = new();

    public AccessLog AccessLog { get; } = new();

    public TrustedProxies Proxies { get; set; } = TrustedProxies.None;

    public int MaxConnections { get; set; }

    public int MaxHeaderBytes { get; set; } = RouterSettings.DefaultMaxHeaderBytes;
}
