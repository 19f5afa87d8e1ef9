using System.Net;
using System.Text;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using Microsoft.AspNetCore.Connections;

namespace MesosOrleans.Web;

/// <summary>
/// Lets one address have no more connections with a port than <c>--max_open_per_client</c>, so that a flood of them takes neither the memory of the process nor its file descriptors from others. Before TLS, whose
/// greeting costs more than all that this does. A Unix socket has no addresses, and is for the tasks of one machine.
/// </summary>
internal static partial class ConnectionLimit
{
    /// <param name="connections">Of one port.</param>
    /// <param name="most">Of one address.</param>
    /// <param name="isPlainHttp">Whether who is refused understands an answer in words.</param>
    public static void UseConnectionLimit(this IConnectionBuilder connections, int most, bool isPlainHttp)
    {
        var open = new OpenLimit(most);
        var instruments = connections.ApplicationServices.GetRequiredService<LimitInstruments>();
        var log = connections.ApplicationServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(ConnectionLimit));
        connections.Use(next => async connection =>
        {
            if (connection.RemoteEndPoint is not IPEndPoint { Address: var address })
            {
                await next(connection);
                return;
            }

            var client = address.ToString();
            if (!open.TryOpen(client))
            {
                instruments.RefusedConnections.Add(1);
                LogRefused(log, client, most);
                if (isPlainHttp)
                {
                    await connection.Transport.Output.WriteAsync(AnswerOf(client, most));
                }

                return;
            }

            try
            {
                await next(connection);
            }
            finally
            {
                open.Close(client);
            }
        });
    }

    private static byte[] AnswerOf(string client, int most)
    {
        var text = $"{client} has {most} connections already, as many as --{ProcessFlags.MaxOpenPerClient.Name} allows: close some first.\n";
        return Encoding.ASCII.GetBytes($"HTTP/1.1 429 Too Many Requests\r\nContent-Type: text/plain\r\nContent-Length: {text.Length}\r\nConnection: close\r\n\r\n{text}");
    }

    [LoggerMessage(622, LogLevel.Warning, "Refused: a connection of {Client}, which has {Most} already, as many as --max_open_per_client allows")]
    private static partial void LogRefused(ILogger log, string client, int most);
}
