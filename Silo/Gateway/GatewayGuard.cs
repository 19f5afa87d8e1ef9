using System.IO.Pipelines;
using MesosOrleans.Authentication;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;

namespace MesosOrleans.Silo.Gateway;

/// <summary>
/// Stands at the gateway's port, between the connection and Orleans, and reads the head of each message of a client before Orleans does. An Orleans gateway believes what a client writes there: who sends,
/// and which target it may be, system targets included. Here a connection has one client's name for all of its messages, and reaches nothing but the grains that are meant for clients. A message that is
/// anything else ends the connection.
/// </summary>
internal sealed partial class GatewayGuard(Turnstile turnstile, TimeProvider time, ILogger<GatewayGuard> log)
{
    private readonly GatewayMessages _messages = new(turnstile, time);

    public static void Stand(ISiloBuilder silo)
    {
        silo.Services.AddSingleton<GatewayGuard>();
        silo.Configure<SiloConnectionOptions>(options => options.ConfigureGatewayInboundConnection(connections =>
        {
            var guard = connections.ApplicationServices.GetRequiredService<GatewayGuard>();
            connections.Use(next => connection => guard.Guard(connection, next));
        }));
    }

    private async Task Guard(ConnectionContext connection, ConnectionDelegate next)
    {
        var passed = new Pipe(new PipeOptions(useSynchronizationContext: false));
        var transport = connection.Transport;
        connection.Transport = new GuardedTransport(passed.Reader, transport.Output);
        var watching = Watch(transport.Input, passed.Writer, connection);
        try
        {
            await next(connection);
        }
        finally
        {
            connection.Transport = transport;
            await passed.Reader.CompleteAsync();
            transport.Input.CancelPendingRead();
            await watching;
        }
    }

    private async Task Watch(PipeReader from, PipeWriter to, ConnectionContext connection)
    {
        Exception? end = null;
        try
        {
            await _messages.Pass(from, to);
        }
        catch (RefusedFrameException e)
        {
            LogRefused(log, $"{connection.RemoteEndPoint}", e.Message);
            connection.Abort(new ConnectionAbortedException(e.Message));
        }
        catch (Exception e)
        {
            // The connection broke; Orleans meets the same where it reads on, and says so.
            end = e;
        }

        await to.CompleteAsync(end);
    }

    [LoggerMessage(604, LogLevel.Warning, "Refused: a message of the client at {Client}; its connection ends: {Reason}")]
    private static partial void LogRefused(ILogger log, string client, string reason);

    private sealed class GuardedTransport(PipeReader input, PipeWriter output) : IDuplexPipe
    {
        public PipeReader Input => input;

        public PipeWriter Output => output;
    }
}
