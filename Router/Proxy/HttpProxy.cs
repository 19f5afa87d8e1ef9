using System.Diagnostics;
using System.Net;
using MesosOrleans.Router.Table;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace MesosOrleans.Router.Proxy;

/// <summary>Chooses a request's service and copy, and has YARP forward it.</summary>
internal sealed class HttpProxy(RouteTable table, IHttpForwarder forwarder)
{
    private static readonly HttpMessageInvoker Client = new(new FailoverHandler());

    private static readonly ForwarderRequestConfig Http1 = new()
    {
        Version = HttpVersion.Version11,
        VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        ActivityTimeout = TimeSpan.FromHours(1),
    };

    private static readonly ForwarderRequestConfig Http2 = Http1 with { Version = HttpVersion.Version20 };

    public Task Forward(HttpContext http)
    {
        var (request, port, path) = (http.Request, http.Connection.LocalPort, http.Request.Path.Value ?? "");

        // Request.Host would decode Punycode, which the table keeps.
        var host = new HostString(request.Headers.Host.ToString()).Host;
        switch (table.FindHttp(port, host, path))
        {
            case null:
                return Refuse(http, StatusCodes.Status404NotFound, "No service is published at this host and path.");
            case { Published.Path: not "/" } when MayLeaveItsPrefix(path):
                return Refuse(http, StatusCodes.Status400BadRequest, "The path has an encoded '..'.");
            case { Published.Tls: not null } when !request.IsHttps:
                http.Response.Headers.Location = $"https://{new HostString(host, port)}{request.Path}{request.QueryString}";
                return Refuse(http, StatusCodes.Status308PermanentRedirect, "This service needs HTTPS.");
            case var route:
                return route.Upstream.Counters.TryEnter(table.MaxConnections)
                    ? Forward(http, route)
                    : Refuse(http, StatusCodes.Status503ServiceUnavailable, "The service has too many open requests.");
        }
    }

    /// <summary>Kestrel removes plain dot segments. Some servers also follow those next to %2F, a backslash or a semicolon.</summary>
    private static bool MayLeaveItsPrefix(string path) =>
        path.AsSpan().ContainsAny('%', '\\', ';') && Uri.UnescapeDataString(path).Split('/', '\\', ';').Contains("..");

    private static Task Refuse(HttpContext http, int status, string message)
    {
        (http.Response.StatusCode, http.Response.ContentType) = (status, "text/plain");
        return http.Response.WriteAsync(message + "\n");
    }

    private async Task Forward(HttpContext http, Route route)
    {
        var (began, error, exchange) = (Stopwatch.GetTimestamp(), ForwarderError.None, (Exchange?)null);
        try
        {
            if (route.Upstream.Pick(route.Published.PortName, Environment.TickCount64) is not { } backend)
            {
                await Refuse(http, StatusCodes.Status503ServiceUnavailable, "The service has no available copy.");
                return;
            }

            var config = route.Published.Protocol == RouteProtocol.Http2 ? Http2 : Http1;
            error = await forwarder.SendAsync(http, backend.Origin, Client, config, exchange = new(route, backend));
        }
        finally
        {
            route.Upstream.Counters.Leave();
            route.Upstream.Counters.Record(
                Stopwatch.GetElapsedTime(began, exchange?.AnsweredAt ?? Stopwatch.GetTimestamp()),
                error == ForwarderError.ResponseBodyDestination || http.Response.StatusCode >= 500);
        }
    }
}
