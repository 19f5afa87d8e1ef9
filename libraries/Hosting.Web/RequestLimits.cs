using MesosOrleans.Flags;
using MesosOrleans.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Options;

namespace MesosOrleans.Web;

/// <summary>
/// 413 for a body beyond what Kestrel is set to, before any endpoint sees the request, whether or not the endpoint looks at the body. A body without a length is read up to the limit first, and kept for the
/// endpoint. 429 for a principal that has too many requests under way: event streams and open pages are such. Kestrel itself refuses heads beyond 32 KiB (431) and addresses beyond 8 KiB (414), and drops who
/// sends or reads next to nothing.
/// </summary>
internal static class RequestLimits
{
    /// <summary>What of a body without a length is kept in memory; the rest waits in a file.</summary>
    private const int KeptInMemory = 64 << 10;

    /// <summary>Refuses large bodies.</summary>
    /// <param name="app">In the making.</param>
    /// <param name="advice">What else to do than to send less, as the end of a sentence.</param>
    /// <param name="isStreamed">Selects requests that must not be buffered. Kestrel's limit holds unless the endpoint lifts it.</param>
    public static void UseRequestLimits(this WebApplication app, string advice = "", Func<HttpContext, bool>? isStreamed = null)
    {
        if (app.Services.GetRequiredService<IOptions<KestrelServerOptions>>().Value.Limits.MaxRequestBodySize is not { } limit)
            return;

        var instruments = app.Services.GetRequiredService<LimitInstruments>();
        app.Use(async (HttpContext http, RequestDelegate next) =>
        {
            try
            {
                if (http.Request.ContentLength <= limit || isStreamed?.Invoke(http) == true
                    || (http.Request.ContentLength is null && await Fits(http, limit)))
                {
                    await next(http);
                    return;
                }
            }
            catch (Microsoft.AspNetCore.Http.BadHttpRequestException tooMuch) when (tooMuch.StatusCode == StatusCodes.Status413PayloadTooLarge && !http.Response.HasStarted)
            {
                // It was small only as long as it was compressed.
            }

            instruments.RefusedRequests.Add(1);
            await Refuse(http, limit, advice);
        });
    }

    /// <summary>Refuses more requests of one principal at once than so many; after the door, which knows the principal.</summary>
    public static void UseRequestsPerPrincipal(this WebApplication app, int most)
    {
        var (open, instruments) = (new OpenLimit(most), app.Services.GetRequiredService<LimitInstruments>());
        app.Use((HttpContext http, RequestDelegate next) => http.Principal() is { } principal ? Count(http, principal, next) : next(http));

        async Task Count(HttpContext http, string principal, RequestDelegate next)
        {
            if (!open.TryOpen(principal))
            {
                instruments.RefusedRequests.Add(1);
                await TypedResults.Text(
                    $"Principal {principal} has {most} requests under way, as many as --{ProcessFlags.MaxOpenPerClient.Name} allows: wait until some have ended.\n",
                    statusCode: StatusCodes.Status429TooManyRequests).ExecuteAsync(http);
                return;
            }

            try
            {
                await next(http);
            }
            finally
            {
                open.Close(principal);
            }
        }
    }

    private static async Task<bool> Fits(HttpContext http, long limit)
    {
        var hasBody = http.Features.Get<IHttpRequestBodyDetectionFeature>()?.CanHaveBody ?? false;
        if (!hasBody)
            return true;

        // Kestrel's own limit would break the connection off with an answer that says nothing.
        LiftServerLimit(http);
        http.Request.EnableBuffering(KeptInMemory, limit + 1);
        var body = http.Request.Body;
        var chunk = new byte[16 << 10];
        long total = 0;
        while (total <= limit)
        {
            var most = (int)Math.Min(chunk.Length, limit + 1 - total);
            var read = await body.ReadAsync(chunk.AsMemory(0, most), http.RequestAborted);
            if (read == 0)
            {
                body.Position = 0;
                http.Features.Set<IHttpMaxRequestBodySizeFeature>(new KeptLimit(limit));
                return true;
            }

            total += read;
        }

        return false;
    }

    private static Task Refuse(HttpContext http, long limit, string advice)
    {
        // Without a limit of its own Kestrel reads on for a few seconds, so that the client sees this answer and not a broken pipe.
        LiftServerLimit(http);
        http.Response.Headers.Connection = "close";
        return TypedResults.Text(
            $"The request body is larger than {BytesText.Format(limit)}, the limit here: send less{advice}.\n", statusCode: StatusCodes.Status413PayloadTooLarge).ExecuteAsync(http);
    }

    private static void LiftServerLimit(HttpContext http)
    {
        if (http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } server)
            server.MaxRequestBodySize = null;
    }

    /// <summary>Holds for what comes out of a compressed body whose own size was looked at here.</summary>
    private sealed class KeptLimit(long limit) : IHttpMaxRequestBodySizeFeature
    {
        public bool IsReadOnly => true;

        public long? MaxRequestBodySize
        {
            get => limit;
            set => throw new InvalidOperationException("the body is read already");
        }
    }
}
