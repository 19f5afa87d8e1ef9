using MesosOrleans.Services;
using MesosOrleans.Services.Marathon;
using MesosOrleans.Silo.Services;
using static MesosOrleans.Services.Marathon.MarathonJson;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>
/// The service scheduler, as one request's principal may see it. Every read goes to the grain and nothing is cached, so no silo answers
/// with a state that is older than an event.
/// </summary>
internal sealed class SchedulerClient(MarathonRequest request)
{
    /// <summary>How often a change is built again after another one came between its read and its write.</summary>
    private const int MaxAttempts = 10;

    /// <summary>Reads wait out a failover, because traefik does not repeat one that fails.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly IServicesGrain _grain = request.Service<IGrainFactory>().Services();
    private readonly ServiceAccess _access = request.Service<ServiceAccess>();

    public async Task<T> Ask<T>(Func<IServicesGrain, Task<T>> read)
    {
        var time = request.Service<TimeProvider>();
        var start = time.GetTimestamp();
        while (true)
        {
            try
            {
                return await read(_grain);
            }
            catch (Exception e) when (MarathonEndpoints.IsOutage(e) && time.GetElapsedTime(start) < ReadTimeout)
            {
                await Task.Delay(RetryDelay, time, request.Http.RequestAborted);
            }
        }
    }

    public async Task<ServicesView> Read(string? id = null)
    {
        var view = await Ask(grain => id is null ? grain.ReadAll() : grain.Read(id));
        if (!_access.HidesAny(request.Principal)) return view;

        var shown = view.Services.Where(app => Shows(app.Definition)).ToList();
        var ids = shown.Select(app => app.Definition.Id).ToHashSet();
        return view with
        {
            Services = [.. shown],
            Groups = [.. view.Groups.Where(group => ids.Any(app => ServiceIds.IsBelow(app, group.Id)))],
            Deployments = [.. view.Deployments.Where(one => IsOwn(one) || one.Actions.All(action => ids.Contains(action.ServiceId)))],
        };
    }

    /// <summary>Reads at least these services.</summary>
    public async Task<Dictionary<string, ServiceStatus>> ReadSome(IEnumerable<string> ids) =>
        (await Read(ids.Take(2).ToList() is [var only] ? only : null)).Services.ToDictionary(app => app.Definition.Id);

    public async Task<ServiceStatus> App(string id) =>
        (await Read(id)).Services.FirstOrDefault() ?? throw MarathonException.NotFound("App", id);

    public async Task<List<ServiceDefinition>> Versions(string id) => await Ask(grain => grain.Versions(id)) is [var newest, ..] all
        && Shows(newest) ? [.. all.Where(Shows)] : throw MarathonException.NotFound("App", id);

    public async Task<ServiceDefinition> Version(string id, string version) =>
        (await Versions(id)).Find(app => app.Version == ParseTime(version))
        ?? throw new MarathonException(404, $"App '{id}' does not exist in version {version}");

    public bool Shows(ServiceDefinition app) => _access.Shows(request.Principal, app);

    public async Task<bool> Shows(Deployment deployment)
    {
        var ids = deployment.Actions.Select(action => action.ServiceId).ToList();
        return !_access.HidesAny(request.Principal) || IsOwn(deployment) || ids.TrueForAll((await ReadSome(ids)).ContainsKey);
    }

    /// <summary>Builds a change from the current state and submits it. The scheduler checks the ACLs of each service in it.</summary>
    public async Task<ServiceResult> Change(Func<Task<ServiceChange>> build, bool forceByDefault = false)
    {
        for (var attempt = 1; ; attempt++)
        {
            var change = await build() with
            {
                Force = request.Flag("force", forceByDefault),
                Principal = request.Principal,
                ClientIp = request.Http.Connection.RemoteIpAddress?.ToString(),
                Uri = request.Http.Request.Path,
            };
            request.RefuseUnreadParameters();
            await Validate(change);
            var result = await _grain.Change(change);
            if (result.Refusal is not (ServiceRefusal.Stale or ServiceRefusal.Exists) || attempt == MaxAttempts)
            {
                return Accepted(result, change.DryRun);
            }
        }
    }

    public async Task<ServiceResult> Command(Func<IServicesGrain, Task<ServiceResult>> command)
    {
        request.RefuseUnreadParameters();
        return Accepted(await command(_grain));
    }

    private ServiceResult Accepted(ServiceResult result, bool dryRun = false)
    {
        if (result.Refusal is not null) throw MarathonException.Of(result);
        if (!dryRun) request.Http.Response.Headers["Marathon-Deployment-Id"] = result.Deployment?.Id;
        return result;
    }

    private bool IsOwn(Deployment deployment) => request.Principal is not null && deployment.Principal == request.Principal;

    private async Task Validate(ServiceChange change)
    {
        foreach (var app in change.Edits.Select(edit => edit.Definition).OfType<ServiceDefinition>())
        {
            if (_access.ValidateRole(app.Task.Role) is { } error) throw MarathonException.Invalid(("/role", $"{app.Id}: {error}"));
        }

        var groups = change.PutGroups.Select(group => group.Id).Concat(change.DeleteGroups).ToList();
        if (groups.Count == 0) return;

        // A group's dependencies steer all services below it, also those that the request omits or may not see.
        var members = (await Ask(grain => grain.ReadAll())).Services.Select(app => app.Definition)
            .Where(app => groups.Exists(group => ServiceIds.IsBelow(app.Id, group))).ToList();
        var refusal = members.Count == 0 && change.Edits.IsEmpty ? _access.RoleRefusal(request.Principal, "*")
            : !members.TrueForAll(Shows) ? "Not authorized: the group has apps that --acls hides from this principal"
            : members.Select(app => _access.Refusal(request.Principal, app.Task, !app.Volumes.IsEmpty)).FirstOrDefault(r => r is not null);
        if (refusal is not null) throw new MarathonException(403, refusal);
    }
}
