using System.Net;
using System.Net.Sockets;
using MesosOrleans.Flags;
using MesosOrleans.Linux;

namespace MesosOrleans.Cli.Transport;

/// <summary>
/// Any user can listen on the loopback port of a silo that is down, and would then get the caller's secrets and definitions. Without
/// TLS, a command therefore speaks only to a silo of a user whom it trusts, as an agent does.
/// </summary>
internal static class LoopbackSilos
{
    public static void Guard(SocketsHttpHandler handler) => handler.PlaintextStreamFilter = (context, _) =>
    {
        // Under TLS this is another kind of stream, and the certificate has named the silo.
        if (context.PlaintextStream is NetworkStream { Socket: var socket } stream && Validate(socket) is { } reason)
        {
            stream.Dispose();
            throw new CliException($"nothing was sent to {context.InitialRequestMessage.RequestUri!.Authority}, because {reason}; "
                + $"if you trust that user, name it in {OwnerFlags.LocalUsers.Variable}");
        }

        return ValueTask.FromResult(context.PlaintextStream);
    };

    private static string? Validate(Socket socket)
    {
        var silo = (IPEndPoint)socket.RemoteEndPoint!;
        if (!IPAddress.IsLoopback(silo.Address)) return null;

        // The kernel knows no owner if root has mapped the port to a container.
        if (SocketOwners.OfServer((IPEndPoint)socket.LocalEndPoint!, silo) is not { } owner) return null;

        var named = CommentedText.Items(Environment.GetEnvironmentVariable(OwnerFlags.LocalUsers.Variable) ?? "");
        string[] trusted = [.. named, Environment.GetEnvironmentVariable("SUDO_UID") ?? "", LocalUsers.SiloAccount ?? ""];
        try
        {
            return LocalUsers.Of(trusted.Where(name => name.Length > 0)).Validate(owner);
        }
        catch (FormatException e)
        {
            throw new CliException($"{OwnerFlags.LocalUsers.Variable}: {e.Message}");
        }
    }
}
