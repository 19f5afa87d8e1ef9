using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Libprocess;

/// <summary>Where a message came from.</summary>
/// <param name="Pid">What the sender calls itself. <see cref="ReplyPolicy"/> allows connecting to it.</param>
/// <param name="Source">The remote address of the connection.</param>
/// <param name="Socket">The connection.</param>
internal sealed record Sender(Pid Pid, IPAddress Source, Socket? Socket)
{
    /// <summary>Stands between an actor's name and a key, as in <c>slave(1)~KEY</c>.</summary>
    public const char KeySeparator = '~';

    /// <summary>The key that the sender has shown. The handler must check it, because then no other check has been made.</summary>
    public string? Key { get; init; }
}
