using MesosOrleans.Links;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>One link of an agent. Each call on it takes two hops of the network, so it can be late, lost or doubled on either.</summary>
internal sealed class SimulatedLink(SimulatedNetwork network, SimulatedProcess silo, long number)
{
    public SimulatedProcess Silo => silo;

    public long Number => number;

    /// <summary>The simulator has no impostors, so all agents have the same key.</summary>
    public LinkClaim Claim => new(Guid.Empty, number);

    /// <summary>Neither end is told. They find out by the silence.</summary>
    public bool IsBroken { get; set; }

    public bool Works => !IsBroken && silo.Alive && !silo.IsCut;

    /// <summary>The route to the link's silo, which passes the call on.</summary>
    public Route<T>? Relay<T>(Func<Route<T>?> onward)
    {
        if (IsBroken)
        {
            return null;
        }

        return new Route<T>(silo, reply => network.Call(silo, onward, answer =>
        {
            if (!IsBroken)
            {
                reply(answer);
            }
        }));
    }
}
