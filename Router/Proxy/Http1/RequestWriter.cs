using System.Buffers;
using System.Text;
using Microsoft.AspNetCore.Http;

namespace MesosOrleans.Router.Proxy.Http1;

/// <summary>Sends a request to a copy that speaks HTTP/1.</summary>
internal static class RequestWriter
{
    private const int ChunkBytes = 32 << 10;

    /// <summary>Returns false if the copy has closed the connection.</summary>
    public static async ValueTask<bool> SendHead(Exchange exchange, Upgrade? upgrade, Http1Connection connection)
    {
        var request = exchange.Http.Request;
        using var head = new Latin1Buffer();
        head.Add(upgrade is null ? request.Method : upgrade.Method).Add(" ").Add(exchange.RequestTarget).Add(" HTTP/1.1\r\n");
        head.AddField("Host", request.Headers.Host is [{ Length: > 0 } host] ? host : exchange.Target!.Backend.Authority);
        foreach (var (name, values) in request.Headers)
        {
            if (name == "Host" || HopByHop.Contains(name)) continue;

            foreach (var value in values) head.AddField(name, value);
        }

        foreach (var (name, value) in upgrade?.Fields ?? []) head.AddField(name, value);
        if (exchange.HasBody && request.ContentLength is null) head.AddField("Transfer-Encoding", CodingOf(request));
        if (NeedsZeroLength(exchange)) head.AddField("Content-Length", "0");
        return await connection.TrySend(head.Add("\r\n").Bytes);
    }

    /// <summary>Passes each part on as it comes. Returns false if the copy has stopped taking it, or the read is cancelled.</summary>
    public static async Task<bool> SendBody(HttpRequest request, Http1Connection connection)
    {
        var isChunked = request.ContentLength is null;
        while (true)
        {
            var read = await request.BodyReader.ReadAsync();
            var part = read.Buffer.Slice(0, Math.Min(read.Buffer.Length, ChunkBytes));
            var isLast = read.IsCompleted && part.Length == read.Buffer.Length;
            using var bytes = new Latin1Buffer();
            if (!isChunked) bytes.Add(part);
            else if (!part.IsEmpty) bytes.Add($"{part.Length:x}\r\n").Add(part).Add("\r\n");
            request.BodyReader.AdvanceTo(part.End);
            if (read.IsCanceled) return false;

            if (isChunked && isLast) AddLastChunk(bytes, request);
            if (!await connection.TrySend(bytes.Bytes)) return false;
            if (isLast) return true;
        }
    }

    /// <summary>HTTP/2 marks a missing body otherwise, and some servers answer 411 to a POST without a length.</summary>
    private static bool NeedsZeroLength(Exchange exchange) =>
        !exchange.HasBody && exchange.Http.Request is { Protocol: "HTTP/2", ContentLength: null, Method: "POST" or "PUT" or "PATCH" };

    /// <summary>Kestrel has removed only the chunks, so a coding before them still applies.</summary>
    private static string CodingOf(HttpRequest request)
    {
        var codings = request.Headers.TransferEncoding.ToString().Split(',', StringSplitOptions.TrimEntries);
        return string.Join(", ", codings.Where(coding => coding is "gzip" or "deflate" or "compress").Append("chunked"));
    }

    private static void AddLastChunk(Latin1Buffer bytes, HttpRequest request)
    {
        bytes.Add("0\r\n");
        var declared = request.CheckTrailersAvailable() ? request.GetDeclaredTrailers() : [];
        foreach (var name in declared.OfType<string>().Where(IsAllowedAsTrailer))
        {
            foreach (var value in request.GetTrailer(name)) bytes.AddField(name, value);
        }

        bytes.Add("\r\n");
    }

    /// <summary>Some servers merge trailers into the headers.</summary>
    private static bool IsAllowedAsTrailer(string name) =>
        HopByHop.IsToken(name) && !HopByHop.Contains(name) && !HopByHop.IsProtected(name) && !ForwardedHeaders.IsForwarded(name);

    /// <summary>Bytes in a pooled array. Latin-1 gives back exactly the bytes that Kestrel has read.</summary>
    private sealed class Latin1Buffer : IDisposable
    {
        private byte[] _array = ArrayPool<byte>.Shared.Rent(2048);
        private int _length;

        public ReadOnlyMemory<byte> Bytes => _array.AsMemory(0, _length);

        public Latin1Buffer Add(ReadOnlySpan<char> text)
        {
            Encoding.Latin1.GetBytes(text, Reserve(text.Length));
            return this;
        }

        public Latin1Buffer Add(ReadOnlySequence<byte> data)
        {
            data.CopyTo(Reserve((int)data.Length));
            return this;
        }

        /// <summary>Kestrel refuses line ends in values. A second guard costs little, and one here would be a second request.</summary>
        public void AddField(string name, string? value)
        {
            if (value.AsSpan().ContainsAny('\r', '\n')) throw new BadHttpRequestException($"the header {name} has a line end");

            Add(name).Add(": ").Add(value).Add("\r\n");
        }

        public void Dispose() => ArrayPool<byte>.Shared.Return(_array);

        private Span<byte> Reserve(int count)
        {
            if (_length + count > _array.Length)
            {
                var larger = ArrayPool<byte>.Shared.Rent(_length + count + 1024);
                Bytes.CopyTo(larger);
                Dispose();
                _array = larger;
            }

            _length += count;
            return _array.AsSpan(_length - count, count);
        }
    }
}
