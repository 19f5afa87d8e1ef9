using MesosOrleans.Router.Table;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace MesosOrleans.Router.Proxy;

/// <summary>One request on its way to a copy. It sets the forwarded headers.</summary>
internal sealed class Exchange(Route route, Backend first) : HttpTransformer
{
    public static readonly HttpRequestOptionsKey<Exchange> Key = new(nameof(Exchange));

    /// <summary>Applications believe these headers, so a client's own must not reach them.</summary>
    private static readonly string[] Untrusted =
        ["Forwarded", "X-Forwarded-For", "X-Forwarded-Host", "X-Forwarded-Proto", "X-Forwarded-Port", "X-Forwarded-Prefix", "X-Real-IP"];

    public Route Route => route;

    public Backend First => first;

    public long? AnsweredAt { get; set; }

    public override async ValueTask TransformRequestAsync(
        HttpContext httpContext, HttpRequestMessage proxyRequest, string destinationPrefix, CancellationToken cancellationToken)
    {
        foreach (var name in Untrusted) httpContext.Request.Headers.Remove(name);
        await base.TransformRequestAsync(httpContext, proxyRequest, destinationPrefix, cancellationToken);
        var client = httpContext.Connection.RemoteIpAddress!;
        proxyRequest.Headers.TryAddWithoutValidation(
            "X-Forwarded-For", (client.IsIPv4MappedToIPv6 ? client.MapToIPv4() : client).ToString());
        proxyRequest.Headers.TryAddWithoutValidation("X-Forwarded-Host", httpContext.Request.Headers.Host.ToString());
        proxyRequest.Headers.TryAddWithoutValidation("X-Forwarded-Proto", httpContext.Request.Scheme);
        proxyRequest.Options.Set(Key, this);
    }
}
