using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Connection;
using MesosOrleans.Router.Table;

namespace MesosOrleans.Router.Proxy;

/// <summary>Sends a request to another copy if no connection could be made, and in no other case.</summary>
internal sealed class FailoverHandler() : DelegatingHandler(CreateInner())
{
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private static SocketsHttpHandler CreateInner()
    {
        var handler = HttpClients.Direct();
        handler.EnableMultipleHttp2Connections = true;
        handler.RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1;
        handler.ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1;

        // A request fails if its server closes the idle connection at that moment, and some servers do so after 2 s.
        handler.PooledConnectionIdleTimeout = TimeSpan.FromMilliseconds(750);
        handler.ConnectCallback = Connect;
        return handler;
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        request.Options.TryGetValue(Exchange.Key, out var exchange);
        var (route, backend, tried) = (exchange!.Route, exchange.First, (List<Backend>?)null);
        while (true)
        {
            try
            {
                var response = await base.SendAsync(request, cancellationToken);
                exchange.AnsweredAt = Stopwatch.GetTimestamp();
                backend.RecordSuccess();
                return response;
            }
            catch (HttpRequestException e)
                when (e.HttpRequestError is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError)
            {
                backend.RecordFailure(Environment.TickCount64);
                (tried ??= []).Add(backend);
                if (route.Upstream.Pick(route.Published.PortName, Environment.TickCount64, tried) is not { } next) throw;
                route.Upstream.Counters.RecordRetry();
                (backend, request.RequestUri) = (next, new(next.Origin + request.RequestUri!.PathAndQuery, Verbatim));
            }
        }
    }

    private static async ValueTask<Stream> Connect(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var socket = await Sockets.Connect(context.DnsEndPoint.Host, context.DnsEndPoint.Port);
        return context.InitialRequestMessage.Version.Major == 1 ? new AtMostOnceStream(socket)
            : new NetworkStream(socket, ownsSocket: true);
    }
}
