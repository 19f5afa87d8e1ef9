using System.Net;

namespace MesosOrleans.Libprocess;

/// <summary>Decides which addresses a sender may name as its own. Without it, anybody could make this process connect anywhere.</summary>
/// <param name="networks">Networks that any sender may name.</param>
/// <param name="machine">This machine's addresses. A local peer often listens on one of them and connects from another.</param>
public sealed class ReplyPolicy(IReadOnlyList<IPNetwork> networks, Lazy<IReadOnlySet<IPAddress>> machine)
{
    public bool Allows(IPAddress source, IPAddress named) =>
        source.Equals(named) || networks.Any(network => network.Contains(named)) || (IsLocal(source) && IsLocal(named));

    private bool IsLocal(IPAddress address) => IPAddress.IsLoopback(address) || machine.Value.Contains(address);
}
