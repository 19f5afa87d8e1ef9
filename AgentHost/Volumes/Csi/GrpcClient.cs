using System.Buffers.Binary;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using MesosOrleans.Connection;

namespace MesosOrleans.AgentHost.Volumes.Csi;

/// <summary>The status codes of gRPC that the agent tells apart.</summary>
internal enum GrpcStatus
{
    Ok = 0,
    Unknown = 2,
    InvalidArgument = 3,
    DeadlineExceeded = 4,
    NotFound = 5,
    Aborted = 10,
    Unavailable = 14,
}

/// <summary>The answer to a call: a message, or the server's words for a failure.</summary>
internal sealed record GrpcAnswer(GrpcStatus Status, string Error, byte[] Message);

/// <summary>Makes unary gRPC calls over a Unix socket. Each call connects anew, so a restart of the server needs no care.</summary>
internal static class GrpcClient
{
    private const int FrameHeadBytes = 5, MaxAnswerBytes = 1 << 20;

    /// <summary>Formatting a large disk takes minutes. Kubernetes waits as long.</summary>
    public static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);

    public static async Task<GrpcAnswer> Call(string socket, string method, byte[] message, CancellationToken cancel)
    {
        using var handler = HttpClients.Direct();
        handler.ConnectCallback = (_, connecting) => Connect(socket, connecting);
        using var client = HttpClients.Create(handler, CallTimeout);
        client.MaxResponseContentBufferSize = MaxAnswerBytes;
        using var request = RequestOf(method, message);
        try
        {
            using var response = await client.SendAsync(request, cancel);
            return AnswerOf(response, await response.Content.ReadAsByteArrayAsync(cancel));
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return new(GrpcStatus.DeadlineExceeded, $"it gave no answer within {CallTimeout.TotalSeconds} seconds", []);
        }
        catch (Exception e) when (e is HttpRequestException or IOException)
        {
            return new(GrpcStatus.Unavailable, $"it does not answer at {socket}; check that it runs", []);
        }
    }

    private static async ValueTask<Stream> Connect(string path, CancellationToken cancel)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private static HttpRequestMessage RequestOf(string method, byte[] message)
    {
        var frame = new byte[FrameHeadBytes + message.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
        message.CopyTo(frame, FrameHeadBytes);
        return new(HttpMethod.Post, $"http://localhost/{method}")
        {
            Version = HttpVersion.Version20,
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Headers = { { "te", "trailers" }, { "grpc-timeout", $"{CallTimeout.TotalSeconds}S" } },
            Content = new ByteArrayContent(frame) { Headers = { ContentType = new("application/grpc") } },
        };
    }

    private static GrpcAnswer AnswerOf(HttpResponseMessage response, byte[] body)
    {
        // A server that fails before it sends a message puts the status into the headers.
        var headers = response.Headers.Contains("grpc-status") ? response.Headers : response.TrailingHeaders;
        if (!int.TryParse(ValueOf(headers, "grpc-status"), out var code))
            return new(GrpcStatus.Unknown, $"it answered with HTTP status {(int)response.StatusCode}, and not in gRPC", []);

        if (code != 0) return new((GrpcStatus)code, $"{Uri.UnescapeDataString(ValueOf(headers, "grpc-message"))} (gRPC status {code})", []);

        var isWhole = body is [0, _, _, _, _, ..] && BinaryPrimitives.ReadInt32BigEndian(body.AsSpan(1)) == body.Length - FrameHeadBytes;
        return isWhole ? new(GrpcStatus.Ok, "", body[FrameHeadBytes..]) : new(GrpcStatus.Unknown, "its answer is not one message", []);
    }

    private static string ValueOf(HttpHeaders headers, string name) => headers.TryGetValues(name, out var values) ? values.First() : "";
}
