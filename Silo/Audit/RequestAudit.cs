using System.Text;
using System.Text.Json;
using MesosOrleans.Audit;
using MesosOrleans.Http;
using MesosOrleans.Operators;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Http.Operators;
using MesosOrleans.Silo.Http.Schedulers;
using MesosOrleans.Web;
using MesosOrleans.Wire;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Extensions.Primitives;

namespace MesosOrleans.Silo.Audit;

/// <summary>Records every HTTP request that may change something. It stands before the door, so it also sees what that refuses.</summary>
internal sealed class RequestAudit(AuditLog audit)
{
    /// <summary>A scheduler's calls are its daily work, and a page records its own actions.</summary>
    private static readonly string[] Exempt = [SchedulerEndpoint.Path, "/_blazor", "/dashboard", "/master/session", "/master/passes"];

    public async Task Invoke(HttpContext http, RequestDelegate next)
    {
        if (!MayChange(http))
        {
            await next(http);
            return;
        }

        // Only what a handler reads is kept, and a secret must not spill into a file.
        http.Request.EnableBuffering(bufferThreshold: int.MaxValue);
        var result = AuditEntry.Unknown;
        try
        {
            await next(http);
            result = ResultOf(http.Response);
        }
        finally
        {
            await Record(http, result);
        }
    }

    private static bool MayChange(HttpContext http)
    {
        var request = http.Request;
        var access = RouteAccess.Of(http.GetEndpoint())?.Class;
        if (access is null or HttpAccess.Open || Exempt.Any(path => request.Path.StartsWithSegments(path))) return false;

        // As in Mesos, some routes act on a request of any method.
        return access == HttpAccess.Change || request.Path.StartsWithSegments(ObserveEndpoint.Path)
            || request.Method is not ("GET" or "HEAD" or "OPTIONS");
    }

    /// <summary>An observation without rights is answered with an echo and a warning.</summary>
    private static string ResultOf(HttpResponse response) => response.StatusCode switch
    {
        < 400 when response.Headers.Warning.Count == 0 => $"{AuditEntry.Accepted} ({response.StatusCode})",
        < 500 => $"{AuditEntry.Refused} ({response.StatusCode})",
        _ => $"{AuditEntry.Unknown} ({response.StatusCode})",
    };

    private static IEnumerable<string> TargetsOf(IEnumerable<KeyValuePair<string, StringValues>> parameters) =>
        AuditTargets.OfParameters(parameters.Select(one => (one.Key, one.Value.ToString())));

    /// <summary>Reads as leniently as the handlers do, or a comment in a body would hide what it changes.</summary>
    private static List<string> TargetsOfJson(byte[] body, string? contentType = null)
    {
        try
        {
            using var json = JsonRequest.Parse(body, contentType);
            return [.. AuditTargets.OfJson(json.RootElement)];
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            return [];
        }
    }

    private static async Task<IEnumerable<string>> TargetsOfBody(HttpRequest request)
    {
        if (request.Body is not { CanSeek: true, Length: > 0 } buffered) return [];

        var body = new byte[buffered.Length];
        buffered.Position = 0;
        await buffered.ReadExactlyAsync(body, CancellationToken.None);
        var named = TargetsOfJson(body, request.ContentType);

        // Only the routes of Mesos take forms, and curl calls its JSON a form too.
        var isForm = named is [] && !request.Path.StartsWithSegments("/v2") && char.IsAsciiLetter((char)body[0]);
        if (!isForm) return named;

        var form = QueryHelpers.ParseQuery(Encoding.UTF8.GetString(body));
        return TargetsOf(form).Concat(TargetsOfJson(Encoding.UTF8.GetBytes(form.GetValueOrDefault("volumes").ToString())));
    }

    /// <summary>The routed path has lost what follows the route of Mesos, such as the role of a quota.</summary>
    private static string ActionOf(HttpContext http, MasterCall? call) => call is null
        ? $"{http.Request.Method} {http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget.Split('?')[0]}"
        : Encoding.UTF8.GetString(MasterCallTypeNames.Of(call.Type!.Value, v1: true));

    private async Task Record(HttpContext http, string result)
    {
        var request = http.Request;

        // A stranger must not be able to write to the registry.
        if (http.Principal() is null && !result.StartsWith(AuditEntry.Accepted, StringComparison.Ordinal)) return;

        var call = http.Features.Get<MasterCall>();
        var isOperatorApi = request.Path.StartsWithSegments(OperatorEndpoint.Path);
        if (isOperatorApi && (call is null || MasterCallRules.AccessTo(call.Type!.Value) == HttpAccess.Read)) return;

        var named = call is null
            ? await TargetsOfBody(request)
            : TargetsOfJson(MasterCallCodec.Instance.Write(call, MessageFormat.Json, Dialect.V1));
        if (http.Features.Get<AuditNote>() is { } note) named = named.Append(note.Text);

        // The query comes last, or a long parameter that the handler ignores could push the real target out.
        named = named.Concat(TargetsOf(request.Query));
        audit.Record(new()
        {
            Principal = http.Principal(),
            Source = MesosOrleans.Security.AccessRules.Normalize($"{http.Connection.RemoteIpAddress}")[0],
            Action = ActionOf(http, call),
            Target = string.Join(' ', named.Distinct()),
            Result = result,
        });
    }
}

/// <summary>A request's feature, with which a handler names a target that only it can tell from a secret.</summary>
internal sealed record AuditNote(string Text);
