using System.Buffers;
using System.Diagnostics;
using MesosOrleans.Router.Network;
using MesosOrleans.Router.Proxy.Http1;
using MesosOrleans.Router.Table;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MesosOrleans.Router.Proxy;

/// <summary>Chooses a request's service and copy, and decides when another copy is tried.</summary>
internal sealed class HttpProxy(RouterContext context, Lazy<Http2Forwarder> http2)
{
    private const string ChallengePath = "/.well-known/acme-challenge/";

    /// <summary>nginx logs this status for a client that has left before its answer.</summary>
    private const int ClientClosed = 499;

    private static readonly SearchValues<char> Base64UrlChars =
        SearchValues.Create("-_0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    public Task Handle(HttpContext http)
    {
        var request = http.Request;
        var port = http.Connection.LocalPort;
        var path = request.Path.Value ?? "";
        var target = RequestTarget.InOriginForm(http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget);

        // Request.Host would decode Punycode, which the table keeps.
        var host = new HostString(request.Headers.Host.ToString()).Host;
        if (AnswerToChallenge(port, host, path) is { } proof) return Answer(http, StatusCodes.Status200OK, proof);
        if (context.Table.FindHttp(port, host, path) is not { } route)
        {
            context.Table.Misses.RecordUnknownAddress(port, host);
            return Answer(http, StatusCodes.Status404NotFound, "No service is published at this host and path.\n");
        }

        if (!RequestTarget.IsValid(target) || !request.Headers.All(header => HopByHop.IsToken(header.Key)))
            return Answer(http, StatusCodes.Status400BadRequest, "The target or a header's name has a character that it must not have.\n");
        if (HttpMethods.IsConnect(request.Method) && http.Features.Get<IHttpExtendedConnectFeature>()?.Protocol != "websocket")
            return Answer(http, StatusCodes.Status405MethodNotAllowed, "The router opens no tunnels.\n");

        var origin = ForwardedHeaders.OriginOf(request.Headers, ConnectionOf(http), context.Proxies);
        if (!origin.IsHttps && HttpsPortOf(route.Published) is { } httpsPort) return Redirect(http, host, httpsPort, target);

        // A balancer that ends TLS sends its requests to the plain port.
        if (route.Published.RedirectsTo != 0) route = context.Table.FindHttp(route.Published.RedirectsTo, host, path) ?? route;
        if (RequestTarget.MayLeave(route.Published.Path, target))
            return Answer(http, StatusCodes.Status400BadRequest, "The path has an encoded '..' or a '#'.\n");

        HopByHop.RemoveNamed(request.Headers, request.Headers.Connection);
        ForwardedHeaders.Rewrite(request.Headers, origin);
        var exchange = new Exchange(http, route, origin, target);

        // The copy would take the start of the connection's next request for the missing body.
        if (!exchange.HasBody && request.ContentLength > 0)
            return Answer(http, StatusCodes.Status400BadRequest, "The request has a Content-Length and no body.\n");

        return Serve(exchange);
    }

    private static ClientConnection ConnectionOf(HttpContext http) =>
        (ClientConnection)http.Features.GetRequiredFeature<IConnectionItemsFeature>().Items[typeof(ClientConnection)]!;

    private static int? HttpsPortOf(PublishedRoute route)
    {
        if (route.RedirectsTo != 0) return route.RedirectsTo;

        return route.Tls is null ? null : route.Port;
    }

    private static Task Redirect(HttpContext http, string host, int port, string target)
    {
        var authority = port == 443 ? host : new HostString(host, port).Value;
        http.Response.Headers.Location = $"https://{authority}{(target.StartsWith('/') ? target : "/")}";
        return Answer(http, StatusCodes.Status308PermanentRedirect, "This service needs HTTPS.\n");
    }

    private static Task Answer(HttpContext http, int status, string text)
    {
        http.Response.StatusCode = status;
        http.Response.ContentType = "text/plain";
        http.Response.ContentLength = text.Length;
        return http.Response.WriteAsync(text);
    }

    private static Task Answer(HttpContext http, Failure failure)
    {
        if (http.Response.HasStarted)
        {
            // The client must not take a part of the answer for the whole.
            http.Abort();
            return Task.CompletedTask;
        }

        http.Response.Clear();
        return Answer(http, failure.Status, $"{failure.Message} ({failure.Cause})\n");
    }

    /// <summary>The answer depends only on the account, so no router needs to hear of an order (RFC 8555, section 8.1).</summary>
    private string? AnswerToChallenge(int port, string host, string path)
    {
        if (!path.StartsWith(ChallengePath, StringComparison.Ordinal)) return null;

        var token = path[ChallengePath.Length..];
        if (token == "" || token.AsSpan().ContainsAnyExcept(Base64UrlChars)) return null;

        return context.Table.FindAcmeThumbprint(port, host) is { } thumbprint ? $"{token}.{thumbprint}" : null;
    }

    private async Task Serve(Exchange exchange)
    {
        var began = Stopwatch.GetTimestamp();
        var http = exchange.Http;
        var upstream = exchange.Route.Upstream;
        var error = upstream.Counters.TryEnter(context.MaxConnections) ? await Deliver(exchange, began) : new(Failure.Overloaded);
        if (error is not null)
        {
            upstream.Report(error.Failure, exchange.Target?.Backend, error);
            await Answer(http, error.Failure);
        }

        var hasLeft = error is null && exchange.AnsweredAt is null && http.RequestAborted.IsCancellationRequested;
        var status = hasLeft ? ClientClosed : http.Response.StatusCode;
        if (error is null) RecordOutcome(exchange, hasLeft);
        if (!exchange.Route.Published.LogsAccess) return;

        var elapsed = Stopwatch.GetElapsedTime(began);
        context.AccessLog.Add(
            upstream.Service, new(exchange.Origin.Client, exchange.Summary, status, elapsed, exchange.Target?.Backend, error?.Failure));
    }

    private static void RecordOutcome(Exchange exchange, bool hasLeft)
    {
        var streak = exchange.Route.Upstream.Counters.Streak;
        var backend = exchange.Target?.Backend;
        var status = exchange.Http.Response.StatusCode;
        if (hasLeft) streak.Extend(ClientFailure.NoAnswer, backend);
        else if (status >= StatusCodes.Status500InternalServerError) streak.Extend(ClientFailure.ServerError, backend);
        else if (IsSelfRedirect(exchange)) streak.Extend(ClientFailure.RedirectLoop, backend);
        else if (IsRejection(exchange.Route.Published, status)) RecordRejection(exchange.Route, backend, status);
        else RecordSuccess(exchange.Route);
    }

    /// <summary>Under the root, a 404 is only what any API answers to a browser.</summary>
    private static bool IsRejection(PublishedRoute route, int status) =>
        status is 400 or 403 || (status == 404 && route is { StripsPath: false, Path.Length: > 1 });

    /// <summary>A form may send its client back to its own page, and so may a page that sets a cookie.</summary>
    private static bool IsSelfRedirect(Exchange exchange)
    {
        var request = exchange.Http.Request;
        var response = exchange.Http.Response;
        if (response.StatusCode is not (301 or 302 or 307 or 308) || !HttpMethods.IsGet(request.Method)) return false;

        var own = $"{(exchange.Origin.IsHttps ? "https" : "http")}://{request.Headers.Host}{request.Path}{request.QueryString}";
        return response.Headers.SetCookie.Count == 0 && response.Headers.Location == own;
    }

    /// <summary>A route that has served once is right, whatever else its clients ask for.</summary>
    private static void RecordRejection(Route route, Backend? backend, int status)
    {
        if (route.HasServed) route.Upstream.Counters.Streak.End();
        else route.Upstream.Counters.Streak.Extend(status == 404 ? ClientFailure.NotFound : ClientFailure.Rejected, backend);
    }

    private static void RecordSuccess(Route route)
    {
        if (!route.HasServed) route.HasServed = true;
        route.Upstream.Counters.Streak.End();
    }

    /// <summary>Returns the failure of the last attempt, or null.</summary>
    private async ValueTask<FailureException?> Deliver(Exchange exchange, long began)
    {
        var route = exchange.Route;
        var counters = route.Upstream.Counters;
        List<Backend>? tried = null;
        FailureException? error = null;
        var mayRepeat = exchange.IsRepeatable;
        try
        {
            while (route.Balancer.Pick(Environment.TickCount64, tried, exchange.Affinity) is { } target)
            {
                if (error is not null) counters.RecordRetry();
                error = await Attempt(exchange, target);
                if (error is null) return null;
                if (!error.IsUnsent && !(error.IsIncidental && mayRepeat)) return error;

                // A request that ends its copy must not be passed on to all the others.
                mayRepeat &= error.IsUnsent || error.Failure == Failure.MachineSilent;
                tried ??= [];
                if (error.IsUnsent || error.Failure == Failure.MachineSilent) tried.Add(target.Backend);
            }

            error ??= new(route.Balancer.WhenEmpty);
            return error;
        }
        finally
        {
            counters.Leave();
            var latency = Stopwatch.GetElapsedTime(began, exchange.AnsweredAt ?? Stopwatch.GetTimestamp());
            counters.Record(latency, isError: error is not null || exchange.Http.Response.StatusCode >= 500);
        }
    }

    private async ValueTask<FailureException?> Attempt(Exchange exchange, Target target)
    {
        exchange.Aim(target);
        try
        {
            if (target.Route.Protocol == RouteProtocol.Http2) await http2.Value.Forward(exchange);
            else await Http1Forwarder.Forward(exchange, context.MaxHeaderBytes);
            return null;
        }
        catch (FailureException e)
        {
            return e;
        }
    }
}
