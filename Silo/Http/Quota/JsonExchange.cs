using System.Text.Json;
using MesosOrleans.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Http.Quota;

/// <summary>What the endpoints share that take and give plain JSON under several methods.</summary>
internal static class JsonExchange
{
    public static Task Answer(HttpContext http, byte[] json) =>
        JsonResult.Of(JsonElement.Parse(json), RolesJson.Default.JsonElement, http.Request.Query["jsonp"]).ExecuteAsync(http);

    public static Task RefuseMethod(HttpContext http, params string[] allowed)
    {
        http.Response.Headers.Allow = string.Join(", ", allowed);
        return ApiCall.Refuse(
            http, StatusCodes.Status405MethodNotAllowed,
            $"Expecting one of {{ '{string.Join("', '", allowed)}' }}, but received '{http.Request.Method}'");
    }
}
