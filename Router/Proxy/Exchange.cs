using System.Diagnostics;
using MesosOrleans.Router.Table;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace MesosOrleans.Router.Proxy;

/// <summary>One request on its way to a copy.</summary>
internal sealed class Exchange
{
    private readonly string _rawTarget;

    public Exchange(HttpContext http, Route route, RequestOrigin origin, string rawTarget)
    {
        Http = http;
        Route = route;
        Origin = origin;
        _rawTarget = rawTarget;
        Affinity = route.Published.IsSticky ? new(origin.Client, http.Request.Cookies[route.CookieName]) : null;
        HasBody = http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody == true && !HttpMethods.IsConnect(http.Request.Method);
    }

    public HttpContext Http { get; }

    public Route Route { get; }

    public RequestOrigin Origin { get; }

    public Affinity? Affinity { get; }

    public bool HasBody { get; }

    /// <summary>Whether a second delivery can do no harm (RFC 9110, section 9.2.1).</summary>
    public bool IsRepeatable => !HasBody && Http.Request.Method is "GET" or "HEAD" or "OPTIONS" or "TRACE";

    /// <summary>The copy of the current attempt.</summary>
    public Target? Target { get; private set; }

    /// <summary>The path and query for that copy.</summary>
    public string RequestTarget { get; private set; } = "";

    public long? AnsweredAt { get; private set; }

    public string Summary => $"{Http.Request.Method} {Http.Request.Headers.Host}{_rawTarget} {Http.Request.Protocol}";

    public void Aim(Target target)
    {
        var headers = Http.Request.Headers;
        var prefix = Route.Published.Path;
        if (Target is { Route.StripsPath: true }) headers.Remove(ForwardedHeaders.Prefix);
        if (target.Route.StripsPath && prefix != "/") headers[ForwardedHeaders.Prefix] = prefix;

        Target = target;
        RequestTarget = Proxy.RequestTarget.Below(prefix, _rawTarget, target.Route.StripsPath);
    }

    /// <summary>Call this when the copy's headers are in the response, before they are sent.</summary>
    public void RecordAnswer()
    {
        AnsweredAt = Stopwatch.GetTimestamp();
        var tag = Affinity is null ? null : Target!.Backend.Tag;
        if (tag == Affinity?.Cookie) return;

        var secure = Origin.IsHttps ? "; Secure" : "";
        var cookie = $"{Route.CookieName}={tag}; Path={Route.Published.Path}; HttpOnly; SameSite=Lax{secure}";
        Http.Response.Headers.Append("Set-Cookie", cookie);
    }
}
