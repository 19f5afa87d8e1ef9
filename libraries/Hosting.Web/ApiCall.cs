using System.Buffers;
using System.Text.Json;
using MesosOrleans.Wire;

namespace MesosOrleans.Web;

/// <summary>
/// What the scheduler, executor and operator APIs of Mesos 1.x have in common: which requests are calls at all, in the order in which that is checked, and how one is refused (section 2 of the facts on them,
/// rows 4 to 9).
/// </summary>
internal static class ApiCall
{
    /// <summary>Reads the request's call.</summary>
    /// <param name="http">Answered if it holds no call.</param>
    /// <param name="codec">Of the API's calls.</param>
    /// <param name="objection">Why a call that was read is refused; null if it is not.</param>
    /// <returns>Null: it was refused.</returns>
    public static async ValueTask<T?> Read<T>(HttpContext http, MessageCodec<T> codec, Func<T, string?> objection)
        where T : class
    {
        if (!HttpMethods.IsPost(http.Request.Method))
        {
            http.Response.Headers.Allow = HttpMethods.Post;
            await Refuse(http, StatusCodes.Status405MethodNotAllowed, $"Expecting one of {{ 'POST' }}, but received '{http.Request.Method}'");
            return null;
        }

        string? contentType = http.Request.Headers.ContentType;
        if (string.IsNullOrEmpty(contentType))
        {
            await Refuse(http, StatusCodes.Status400BadRequest, "Expecting 'Content-Type' to be present");
            return null;
        }

        if (MessageFormats.OfContentType(contentType) is not { } format)
        {
            await Refuse(http, StatusCodes.Status415UnsupportedMediaType, "Expecting 'Content-Type' of application/json or application/x-protobuf");
            return null;
        }

        var (call, problem) = await Parse(http, codec, format);
        problem ??= objection(call!);
        if (problem is null)
            return call;
        await Refuse(http, StatusCodes.Status400BadRequest, problem);
        return null;
    }

    /// <summary>In which form the answer is wanted.</summary>
    /// <returns>Null: in none that there is; the request was answered.</returns>
    public static async ValueTask<MessageFormat?> Accepted(HttpContext http)
    {
        var format = MessageFormats.Accepted(http.Request.Headers.Accept);
        if (format is null)
            await Refuse(http, StatusCodes.Status406NotAcceptable, "Expecting 'Accept' to allow application/json or application/x-protobuf");
        return format;
    }

    /// <summary>Answers with a message.</summary>
    public static Task Answer<T>(HttpContext http, MessageCodec<T> codec, T answer, MessageFormat format) =>
        TypedResults.Bytes(codec.Write(answer, format, Dialect.V1), format.ContentType()).ExecuteAsync(http);

    /// <summary>Answers with a status and the reason for it.</summary>
    public static Task Refuse(HttpContext http, int status, string text) => TypedResults.Text(text, "text/plain", statusCode: status).ExecuteAsync(http);

    private static async ValueTask<(T? Call, string? Problem)> Parse<T>(HttpContext http, MessageCodec<T> codec, MessageFormat format)
        where T : class
    {
        var body = http.Request.BodyReader;
        while (true)
        {
            var read = await body.ReadAsync(http.RequestAborted);
            if (!read.IsCompleted)
            {
                body.AdvanceTo(read.Buffer.Start, read.Buffer.End);
                continue;
            }

            try
            {
                var bytes = read.Buffer.IsSingleSegment ? read.Buffer.FirstSpan : read.Buffer.ToArray();
                return format == MessageFormat.Json
                    ? (JsonRequest.Read(codec, bytes, http.Request.ContentType!), null)
                    : (codec.FromProtobuf(bytes, Dialect.V1), null);
            }
            catch (JsonException e)
            {
                return (null, $"Failed to parse body into JSON: {e.Message}");
            }
            catch (MessageException e)
            {
                return (null, format == MessageFormat.Json ? $"Failed to convert JSON into Call protobuf: {e.Message}" : "Failed to parse body into Call protobuf");
            }
            finally
            {
                body.AdvanceTo(read.Buffer.End);
            }
        }
    }
}
