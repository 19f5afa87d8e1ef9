using System.Net;
using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace MesosOrleans.Tests.Unit.Routes.Transparency;

/// <summary>Both ends of a play in HTTP/2.</summary>
internal static class Http2Ends
{
    private static readonly UriCreationOptions Verbatim = new() { DangerousDisablePathAndQueryCanonicalization = true };

    public static async Task<WebApplication> StartServer(int port, Func<Play> current)
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.RequestHeaderEncodingSelector = _ => Encoding.Latin1;
            kestrel.ResponseHeaderEncodingSelector = _ => Encoding.Latin1;
            kestrel.Limits.MaxRequestLineSize = 64 << 10;
            kestrel.Limits.MaxRequestHeadersTotalSize = 64 << 10;
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Listen(IPAddress.Loopback, port, listen => listen.Protocols = HttpProtocols.Http2);
        });
        var server = builder.Build();
        server.Run(http => Serve(http, current()));
        await server.StartAsync();
        return server;
    }

    public static SocketsHttpHandler Handler() => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        RequestHeaderEncodingSelector = (_, _) => Encoding.Latin1,
        ResponseHeaderEncodingSelector = (_, _) => Encoding.Latin1,
    };

    public static async Task Ask(HttpMessageInvoker client, string origin, Play play)
    {
        var script = play.Script;
        using var request = new HttpRequestMessage(new(script.Method), new Uri(origin + script.Target, Verbatim));
        request.Version = HttpVersion.Version20;
        request.VersionPolicy = HttpVersionPolicy.RequestVersionExact;
        request.Headers.Host = "a.test";
        foreach (var field in script.RequestFields) request.Headers.TryAddWithoutValidation(field.Name, field.Value);
        if (script.Order == Order.WaitsForContinue) request.Headers.ExpectContinue = true;
        if (script.RequestFraming != Framing.None) request.Content = new ScriptedContent(play);

        using var response = await client.SendAsync(request, CancellationToken.None);
        var headers = response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated);
        play.ClientSees($"{(int)response.StatusCode}", headers.SelectMany(one => one.Value.Select(value => new Field(one.Key, value))));
        play.ClientHasHead.Set();
        try
        {
            play.ClientSees(await ReadAll(await response.Content.ReadAsStreamAsync(), play.ClientHasBodyStart));
        }
        catch (IOException)
        {
            play.ClientSeesBreak();
        }
    }

    private static async Task Serve(HttpContext http, Play play)
    {
        var script = play.Script;
        var fields = http.Request.Headers.SelectMany(one => one.Value.Select(value => new Field(one.Key, value!)));
        play.ServerSees($"{http.Request.Method} {http.Features.Get<IHttpRequestFeature>()!.RawTarget}", fields);
        var isWhole = await play.Respond(() => ReadAll(http.Request.Body, play.ServerHasBodyStart), WriteHead, Write);
        play.ServerIsDone.Set();
        if (!isWhole) http.Abort();

        Task WriteHead()
        {
            http.Response.StatusCode = script.Status;
            foreach (var field in script.ResponseFields) http.Response.Headers.Append(field.Name, field.Value);
            if (script.ResponseFraming == Framing.Length) http.Response.ContentLength = script.ResponseBody.Length;
            return http.Response.Body.FlushAsync();
        }

        Task Write(string part) => part == "" ? Task.CompletedTask : http.Response.Body.WriteAsync(Encoding.Latin1.GetBytes(part)).AsTask();
    }

    private static async Task<string> ReadAll(Stream stream, Play.Signal hasStart)
    {
        var text = new StringBuilder();
        var buffer = new byte[64 << 10];
        while (await stream.ReadAsync(buffer).AsTask().WaitAsync(TimeSpan.FromMinutes(1)) is > 0 and var count)
        {
            text.Append(Encoding.Latin1.GetString(buffer, 0, count));
            hasStart.Set();
        }

        return text.ToString();
    }

    private sealed class ScriptedContent(Play play) : HttpContent
    {
        protected override Task SerializeToStreamAsync(Stream stream, TransportContext? context) => play.SendRequestBody(async part =>
        {
            await stream.WriteAsync(Encoding.Latin1.GetBytes(part));
            await stream.FlushAsync();
        });

        protected override bool TryComputeLength(out long length)
        {
            length = play.Script.RequestBody.Length;
            return play.Script.RequestFraming == Framing.Length;
        }
    }
}
