using System.Diagnostics;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;

namespace MesosOrleans.Bench.Routes;

/// <summary>Times one HTTP/2 upload over a long link, where the proxy's flow control sets the speed.</summary>
internal static class UploadBench
{
    public const string Path = "/upload";

    private const int Bytes = 32 << 20;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(50);

    public static async Task<WebApplication> StartSink(int port)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxRequestBodySize = null;
            kestrel.Listen(IPAddress.Loopback, port);
        });
        var sink = builder.Build();
        sink.Run(http => http.Request.Body.CopyToAsync(Stream.Null));
        await sink.StartAsync();
        return sink;
    }

    public static async Task<double> KilobytesPerSecond(int proxyPort, CancellationToken cancel)
    {
        using var link = new DelayedLink(proxyPort, RoundTrip);
        using var http = new HttpClient { DefaultRequestVersion = HttpVersion.Version20 };
        http.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        using var body = new ByteArrayContent(new byte[Bytes]);
        var began = Stopwatch.GetTimestamp();
        using var answer = await http.PostAsync($"http://127.0.0.1:{link.Port}{Path}", body, cancel);
        answer.EnsureSuccessStatusCode();
        return Bytes / 1e3 / Stopwatch.GetElapsedTime(began).TotalSeconds;
    }
}
