using Microsoft.AspNetCore.Http.Features.Authentication;

namespace MesosOrleans.Web;

/// <summary>Who asks, as the door has found out.</summary>
internal static class RequestPrincipal
{
    /// <summary>Null: nobody was asked for. <see cref="HttpContext.User"/> would make somebody without a name for each request.</summary>
    public static string? Principal(this HttpContext http) => http.Features.Get<IHttpAuthenticationFeature>()?.User?.Identity?.Name;
}
