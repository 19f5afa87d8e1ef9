using System.Globalization;
using MesosOrleans.Api;
using MesosOrleans.Audit;
using MesosOrleans.Authorization;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Security.Http;

namespace MesosOrleans.Silo.Audit;

/// <summary>Sets up the audit trail, and serves <c>/v2/audit</c>.</summary>
internal static class AuditHosting
{
    private const int DefaultLimit = 100;

    public static void AddAudit(this IServiceCollection services, FlagValues flags)
    {
        var capacity = AuditFlags.CapacityOf(flags);
        services.AddSingleton(provider => new AuditLog(
            capacity, provider.GetRequiredService<IGrainFactory>, provider.GetRequiredService<TimeProvider>(),
            provider.GetRequiredService<ILogger<AuditLog>>()));
        if (capacity > 0) services.AddHostedService<AuditService>();
    }

    /// <summary>Call this after the routing, and before the door.</summary>
    public static void UseAudit(this WebApplication app)
    {
        if (app.Services.GetService<AuditLog>() is { IsOn: true } audit) app.Use(new RequestAudit(audit).Invoke);
    }

    public static void MapAudit(this WebApplication app) => app.MapV2(
        "audit", new ResourceRights(HttpAccess.Read) { Action = AclAction.ManageAccess },
        "The audit trail, oldest first: GET with principal=NAME, since=DURATION and limit=NUMBER.", Answer);

    private static async Task<IResult> Answer(ApiRequest request)
    {
        var principal = request.Value("principal");
        var since = ReadSince(request);
        var limit = ReadLimit(request);
        request.RefuseUnreadParameters();
        if (request is not { Method: "GET", Parts: [] }) throw request.NoRoute();

        var audit = request.Service<AuditLog>();
        if (!audit.IsOn) throw new ApiException(409, "This silo keeps no audit trail; start all silos with --audit_entries=10000");
        if (ActionAuthorization.ViewOf(request.Http).HidesAny)
        {
            throw new ApiException(403, "The audit trail names every team's work, and the view_* rules of --acls hide some from you");
        }

        var entries = await audit.Read(principal, since, limit, request.Http.RequestAborted);
        return ApiRequest.Json(Array.ConvertAll(
            entries, one => new AuditAnswer(one.Number, one.At, one.Principal, one.Source, one.Action, one.Target, one.Result)));
    }

    private static DateTimeOffset? ReadSince(ApiRequest request)
    {
        if (request.Value("since") is not { } text) return null;
        if (!DurationText.TryParse(text, out var age) || age < TimeSpan.Zero)
        {
            throw new ApiException(400, $"The parameter 'since' is '{text}': expected a duration such as 2hrs");
        }

        return age < request.Now - DateTimeOffset.UnixEpoch ? request.Now - age : null;
    }

    private static int ReadLimit(ApiRequest request)
    {
        if (request.Value("limit") is not { } text) return DefaultLimit;

        return int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var limit) && limit > 0
            ? limit
            : throw new ApiException(400, $"The parameter 'limit' is '{text}': expected a number from 1");
    }
}
