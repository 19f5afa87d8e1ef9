using System.Net.Sockets;
using System.Runtime.CompilerServices;
using MesosOrleans.Libprocess;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>
/// Remembers the last authentication on each incoming connection. A peer cannot be asked to authenticate again, and its
/// <see cref="IPeerGrain"/> may be lost with another silo before it registers. A later process with its PID has another connection.
/// </summary>
internal sealed class ConnectionPrincipals
{
    private readonly ConditionalWeakTable<Socket, Exchange> _exchanges = [];

    public void Begin(Sender client, Pid pid)
    {
        if (client.Socket is { } socket)
        {
            _exchanges.AddOrUpdate(socket, new(client.Pid, pid, null));
        }
    }

    public void Complete(Sender client, string? principal)
    {
        if (ExchangeOf(client) is { } exchange && exchange.Client == client.Pid)
        {
            _exchanges.AddOrUpdate(client.Socket!, exchange with { Principal = principal });
        }
    }

    public string? Find(Sender sender) => ExchangeOf(sender) is { } exchange && exchange.Pid == sender.Pid ? exchange.Principal : null;

    private Exchange? ExchangeOf(Sender sender) =>
        sender.Socket is { } socket && _exchanges.TryGetValue(socket, out var exchange) ? exchange : null;

    private sealed record Exchange(Pid Client, Pid Pid, string? Principal);
}
