using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Connection;
using MesosOrleans.Router.Network;
using MesosOrleans.Router.Table;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace MesosOrleans.Router.Proxy;

/// <summary>Has YARP make one attempt on a copy that speaks HTTP/2.</summary>
internal sealed class Http2Forwarder(IHttpForwarder forwarder, int maxHeaderBytes) : IDisposable
{
    private static readonly HttpRequestOptionsKey<Backend> BackendKey = new(nameof(Backend));
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    private static readonly ForwarderRequestConfig Config = new()
    {
        Version = HttpVersion.Version20,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        ActivityTimeout = HttpFrontend.IdleTimeout,
    };

    private readonly HttpMessageInvoker _client = new(new FlushingHandler(CreateHandler(maxHeaderBytes)));

    /// <exception cref="FailureException">The copy has not answered, or not completely.</exception>
    public async Task Forward(Exchange exchange)
    {
        var http = exchange.Http;
        var origin = "http://" + exchange.Target!.Backend.Authority;
        var error = await forwarder.SendAsync(http, origin, _client, Config, new Transformer(exchange));

        // A copy that has answered may refuse the rest of the body.
        if (error == ForwarderError.None || (error == ForwarderError.RequestBodyDestination && exchange.AnsweredAt is not null)) return;
        if (error != ForwarderError.ResponseBodyDestination && http.RequestAborted.IsCancellationRequested) return;
        if (FailureOf(error, http.GetForwarderErrorFeature()?.Exception) is not { } failure) return;

        // YARP takes a status other than 200 for an answer that somebody else has given.
        if (!http.Response.HasStarted) http.Response.Clear();
        throw failure;
    }

    public void Dispose() => _client.Dispose();

    /// <summary>Returns null if the client is to blame.</summary>
    private static FailureException? FailureOf(ForwarderError error, Exception? reason)
    {
        var own = Causes(reason).OfType<FailureException>().FirstOrDefault();
        var isInvalid = reason is HttpRequestException
        {
            HttpRequestError: HttpRequestError.VersionNegotiationError or HttpRequestError.ExtendedConnectNotSupported
                or HttpRequestError.InvalidResponse,
        } || Causes(reason).Any(one => one is HttpProtocolException { ErrorCode: 1 or 6 });
        return error switch
        {
            ForwarderError.Request or ForwarderError.RequestBodyDestination when own is not null => own,
            ForwarderError.Request when reason is HttpRequestException { HttpRequestError: HttpRequestError.ConfigurationLimitExceeded } =>
                new(Failure.LargeHeaders, reason),
            ForwarderError.Request or ForwarderError.RequestBodyDestination when isInvalid => new(Failure.BadAnswer, reason),
            ForwarderError.Request or ForwarderError.RequestBodyDestination => new(Failure.Closed, reason) { IsIncidental = true },
            ForwarderError.RequestTimedOut => new(Failure.Timeout, reason),
            ForwarderError.ResponseHeaders => new(Failure.BadAnswer, reason),
            ForwarderError.ResponseBodyDestination => new(own?.Failure ?? Failure.CutOff, reason),
            _ => null,
        };
    }

    private static IEnumerable<Exception> Causes(Exception? reason)
    {
        for (; reason is not null; reason = reason.InnerException) yield return reason;
    }

    private static SocketsHttpHandler CreateHandler(int maxHeaderBytes)
    {
        var handler = HttpClients.Direct();
        handler.EnableMultipleHttp2Connections = true;
        handler.RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1;
        handler.ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1;
        handler.MaxResponseHeadersLength = maxHeaderBytes >> 10;

        // The default window of 64 KiB grows only with pings, and gRPC servers end a connection that has too many of those.
        handler.InitialHttp2StreamWindowSize = 1 << 20;
        handler.PooledConnectionIdleTimeout = TimeSpan.FromSeconds(30);
        handler.ConnectCallback = Connect;
        return handler;
    }

    private static async ValueTask<Stream> Connect(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        context.InitialRequestMessage.Options.TryGetValue(BackendKey, out var backend);
        return new WatchedStream(await CopyConnection.Open(backend!));
    }

    /// <summary>Tells the requests on a connection why the router has ended it.</summary>
    private sealed class WatchedStream(CopyConnection connection) : NetworkStream(connection.Socket)
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
        {
            try
            {
                return await base.ReadAsync(buffer, cancellationToken);
            }
            catch (Exception e) when (connection.Failure is { } failure)
            {
                throw new FailureException(failure, e) { IsIncidental = true };
            }
        }

        protected override void Dispose(bool disposing)
        {
            base.Dispose(disposing);
            if (disposing) connection.Dispose();
        }
    }

    /// <summary>Undoes what YARP would change.</summary>
    private sealed class Transformer(Exchange exchange) : HttpTransformer
    {
        private static readonly string[] DroppedFromRequests = ["Upgrade-Insecure-Requests", "Proxy-Authorization"];
        private static readonly string[] DroppedFromResponses = ["Alt-Svc", "Proxy-Authenticate"];

        public override async ValueTask TransformRequestAsync(
            HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
        {
            await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
            foreach (var name in DroppedFromRequests.Where(httpContext.Request.Headers.ContainsKey))
                proxyRequest.Headers.TryAddWithoutValidation(name, httpContext.Request.Headers[name].ToArray());

            var target = exchange.RequestTarget == "*" ? "/" : exchange.RequestTarget;
            proxyRequest.RequestUri = new(destinationPrefix + target, Verbatim);
            proxyRequest.Options.Set(BackendKey, exchange.Target!.Backend);
        }

        public override async ValueTask<bool> TransformResponseAsync(
            HttpContext httpContext, HttpResponseMessage? proxyResponse, CancellationToken cancellationToken)
        {
            var copiesBody = await base.TransformResponseAsync(httpContext, proxyResponse, cancellationToken);
            if (proxyResponse is null) return copiesBody;

            var response = httpContext.Response;
            foreach (var name in DroppedFromResponses)
            {
                if (proxyResponse.Headers.NonValidated.TryGetValues(name, out var values)) response.Headers[name] = values.ToArray();
            }

            if (response.StatusCode == StatusCodes.Status204NoContent) response.ContentLength = null;
            exchange.RecordAnswer();

            // YARP holds the headers until the body's first byte, which a stream of events may send much later.
            if (MayHaveBody(httpContext)) await response.Body.FlushAsync(cancellationToken);
            return copiesBody;
        }

        /// <summary>gRPC sends an early error as headers alone, which must stay in one frame with the stream's end.</summary>
        private static bool MayHaveBody(HttpContext http) =>
            http.Response is { StatusCode: not (StatusCodes.Status204NoContent or StatusCodes.Status304NotModified), ContentLength: not 0 }
            && !http.Response.Headers.ContainsKey("grpc-status")
            && !http.Request.Headers.ContainsKey("Sec-WebSocket-Version");
    }
}
