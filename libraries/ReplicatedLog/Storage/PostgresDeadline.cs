using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Npgsql;

namespace MesosOrleans.Storage;

/// <summary>
/// Limits work on a connection by shutting its socket down.
///
/// Npgsql's command timeout and cancellation tokens must not be used for that. Both send a cancel request over a second connection with
/// synchronous I/O, whatever <c>Cancellation Timeout</c> says, so a hanging server blocks one pool thread for each statement. Npgsql has
/// no public way to abort a connection, hence the accessors. Every call uses them, so any test fails if a new Npgsql renames them.
/// </summary>
internal static class PostgresDeadline
{
    private const string Connector = "Npgsql.Internal.NpgsqlConnector, Npgsql";

    /// <exception cref="TimeoutException">The time ran out. The connection is unusable, and the outcome is unknown.</exception>
    public static async Task<T> Run<T>(NpgsqlConnection connection, TimeSpan limit, Func<Task<T>> work)
    {
        var socket = SocketOf(connection);
        var running = work();
        try
        {
            return await running.WaitAsync(limit);
        }
        catch (TimeoutException)
        {
            Shutdown(socket);
            await ((Task)running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw;
        }
    }

    /// <summary>The socket of an open connection. It also identifies the physical connection behind a pooled one.</summary>
    public static Socket SocketOf(NpgsqlConnection connection) => GetSocket(GetConnector(connection));

    private static void Shutdown(Socket socket)
    {
        try
        {
            socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception e) when (e is SocketException or ObjectDisposedException)
        {
            // The connection broke at the same moment.
        }
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "get_Connector")]
    [return: UnsafeAccessorType(Connector)]
    private static extern object GetConnector(NpgsqlConnection connection);

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "_socket")]
    private static extern ref Socket GetSocket([UnsafeAccessorType(Connector)] object connector);
}
