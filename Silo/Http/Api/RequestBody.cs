using System.Text.Json;
using System.Text.Json.Serialization;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Api;

/// <summary>Reads the body of a request. It takes any content type, because <c>curl -d</c> calls its JSON a form.</summary>
internal static class RequestBody
{
    private static readonly JsonSerializerOptions Strict = new(ApiJson.Default.Options)
    {
        UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow,
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static async Task<byte[]> ReadBytes(this HttpContext http)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted);
        return body.ToArray();
    }

    /// <summary>Reads a record of <see cref="ApiJson"/>, and refuses unknown and missing fields.</summary>
    public static async Task<T> ReadBody<T>(this HttpContext http)
    {
        try
        {
            using var body = JsonRequest.Parse(await http.ReadBytes(), http.Request.ContentType);
            return body.Deserialize<T>(Strict) ?? throw new JsonException();
        }
        catch (JsonException e)
        {
            // The parser's message could quote a secret.
            var fields = string.Join(", ", ApiJson.Of<T>().Properties.Select(one => one.Name));
            throw new ApiException(400, $"The body is not valid at {e.Path ?? "$"}: expected a JSON object with {fields}");
        }
    }
}
