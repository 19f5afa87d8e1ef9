using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using MesosOrleans.Router.Table;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;

namespace MesosOrleans.Router.Proxy.Http1;

/// <summary>Passes a copy's answer on to the client. What has come is sent before the router waits for more.</summary>
internal sealed class ResponseRelay(Http1Connection connection, HttpContext http, int maxHeaderBytes)
{
    private const int MaxChunkLineBytes = 4096;

    private bool _discardsBody;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<ResponseHead> ReadHead()
    {
        while (true)
        {
            var head = ResponseHead.TryParse(connection.Unread.Span, out var length);
            if ((head is null ? connection.Unread.Length : length) > maxHeaderBytes) throw new FailureException(Failure.LargeHeaders);

            connection.Consume(length);
            if (head is not null) return head;
            if (!await connection.Receive()) throw connection.Broken();
        }
    }

    public void CopyHead(ResponseHead head)
    {
        var response = http.Response;
        response.StatusCode = head.Status;
        var isOwnReason = head.Reason != ReasonPhrases.GetReasonPhrase(head.Status);
        if (isOwnReason && !head.Reason.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            http.Features.GetRequiredFeature<IHttpResponseFeature>().ReasonPhrase = head.Reason;

        CopyFields(head.Fields, response.Headers);
        HopByHop.RemoveNamed(response.Headers, head.Connection);

        // Kestrel refuses a body and a length with these.
        _discardsBody = head.Status is StatusCodes.Status101SwitchingProtocols or StatusCodes.Status204NoContent
            or StatusCodes.Status205ResetContent;
        if (!_discardsBody) response.ContentLength = head.ContentLength;
    }

    /// <summary>Returns whether the connection can carry another exchange.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> CopyBody(ResponseHead head)
    {
        if (http.Request.Method == "HEAD" || head.Status is StatusCodes.Status304NotModified) return head.KeepsConnection;

        // A server that gives such an answer a length may also send the body, which must not pass for the next answer.
        if (head.Status is StatusCodes.Status204NoContent)
            return head is { KeepsConnection: true, IsChunked: false, ContentLength: null or 0 };

        await http.Response.StartAsync();
        if (head.IsChunked) await CopyChunks();
        else if (head.ContentLength is { } length) await CopyExactly(length);
        else await CopyUntilClosed();

        // Kestrel flushes by itself only what ends with a last chunk.
        if (!head.IsChunked) await http.Response.BodyWriter.FlushAsync();
        return head.KeepsConnection && (head.IsChunked || head.ContentLength is not null);
    }

    private void CopyFields(List<(string Name, string Value)> fields, IHeaderDictionary headers)
    {
        // Each repetition of a name copies the values before it.
        if (fields.Count > maxHeaderBytes / HttpFrontend.BytesPerHeader) throw new FailureException(Failure.LargeHeaders);

        try
        {
            foreach (var (name, value) in fields)
            {
                if (HopByHop.Contains(name) || name.Equals("Content-Length", StringComparison.OrdinalIgnoreCase)) continue;

                headers[name] = Microsoft.Extensions.Primitives.StringValues.Concat(headers[name], value);
            }
        }
        catch (InvalidOperationException e)
        {
            // The value has a control character.
            throw new FailureException(Failure.BadAnswer, e);
        }
    }

    private async ValueTask CopyExactly(long length)
    {
        while (true)
        {
            var count = (int)Math.Min(length, connection.Unread.Length);
            Write(count);
            length -= count;
            if (length == 0) return;

            await Demand();
        }
    }

    private async ValueTask CopyUntilClosed()
    {
        do
        {
            Write(connection.Unread.Length);
        }
        while (await FlushAndReceive());
    }

    private async ValueTask CopyChunks()
    {
        while (ChunkSizeIn(await ReadLine()) is > 0 and var size)
        {
            await CopyExactly(size);
            if (!(await ReadLine()).IsEmpty) throw ResponseHead.Invalid("a chunk is longer than it says");
        }

        while (true)
        {
            var trailers = ResponseHead.TryParseFields(connection.Unread.Span, out var length);
            connection.Consume(length);
            if (trailers is not null)
            {
                if (http.Features.Get<IHttpResponseTrailersFeature>() is { } feature) CopyFields(trailers, feature.Trailers);
                return;
            }

            if (connection.Unread.Length > maxHeaderBytes) throw new FailureException(Failure.LargeHeaders);
            await Demand();
        }
    }

    private static long ChunkSizeIn(ReadOnlyMemory<byte> line)
    {
        var isNumber = Utf8Parser.TryParse(line.Span, out long size, out var digits, 'x');
        var isAlone = line.Span[digits..].TrimStart(" \t"u8) is [] or [(byte)';', ..];
        return isNumber && isAlone && size >= 0 ? size : throw ResponseHead.Invalid("a chunk has no valid size");
    }

    /// <summary>The line is valid until the next read.</summary>
    private async ValueTask<ReadOnlyMemory<byte>> ReadLine()
    {
        while (true)
        {
            var unread = connection.Unread;
            var end = unread.Span.IndexOf((byte)'\n');
            if (end >= 0)
            {
                connection.Consume(end + 1);
                return unread[..end].TrimEnd((byte)'\r');
            }

            if (unread.Length > MaxChunkLineBytes) throw ResponseHead.Invalid("a chunk's size is too long");
            await Demand();
        }
    }

    private void Write(int count)
    {
        if (count > 0 && !_discardsBody) http.Response.BodyWriter.Write(connection.Unread.Span[..count]);
        connection.Consume(count);
    }

    private async ValueTask Demand()
    {
        if (!await FlushAndReceive()) throw connection.Broken();
    }

    private async ValueTask<bool> FlushAndReceive()
    {
        await http.Response.BodyWriter.FlushAsync();
        http.RequestAborted.ThrowIfCancellationRequested();
        return await connection.Receive();
    }
}
