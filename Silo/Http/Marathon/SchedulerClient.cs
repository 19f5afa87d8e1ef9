using MesosOrleans.Http;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Http.Api;
using MesosOrleans.Silo.Services;
using static MesosOrleans.Services.Definitions.MarathonJson;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>
/// The service scheduler, as one request's principal may see it. Every read goes to the grain and nothing is cached, so no silo answers
/// with a state that is older than an event.
/// </summary>
/// <param name="request">The request.</param>
/// <param name="isPod">Limits <see cref="App"/> and the versions to pods or to apps.</param>
internal sealed class SchedulerClient(ApiRequest request, bool? isPod = null)
{
    /// <summary>How often a change is built again after another one came between its read and its write.</summary>
    private const int MaxAttempts = 10;

    /// <summary>Reads wait out a failover, because traefik does not repeat one that fails.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(200);

    private readonly IServicesGrain _grain = request.Service<IGrainFactory>().Services();
    private readonly ServiceAccess _access = request.Service<ServiceAccess>();

    public Rollbacks Rollbacks => new(_grain, Shows);

    private string Kind => isPod switch { true => "Pod", false => "App", null => "Service" };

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
            catch (Exception e) when (ApiEndpoints.IsOutage(e) && time.GetElapsedTime(start) < ReadTimeout)
            {
                await Task.Delay(RetryDelay, time, request.Http.RequestAborted);
            }
        }
    }

    public async Task<ServicesView> Read(string? id = null)
    {
        var view = await Ask(grain => id is null ? grain.ReadAll() : grain.Read(id));
        if (id is not null && view.Services is [var only]) RefuseIfHidden(only.Definition.Task);
        return _access.Filter(request.Principal, view);
    }

    /// <summary>A change of hidden work is refused with the rule. A read just does not find that work.</summary>
    public void RefuseIfHidden(TaskTemplate task)
    {
        if (request.Method != HttpMethods.Get && _access.HiddenBy(request.Principal, task) is { } action)
        {
            throw new MarathonException(403, "Not authorized: the request would change a service or job of another owner, for which "
                + $"--acls denies {action} to principal {request.Principal ?? "(nobody)"}");
        }
    }

    public async Task RefuseIfHidden(Func<ServiceStatus, bool> isMeant)
    {
        var mayBeHidden = request.Method != HttpMethods.Get && _access.HidesAny(request.Principal);
        foreach (var app in mayBeHidden ? (await Ask(grain => grain.ReadAll())).Services.Where(isMeant) : [])
        {
            RefuseIfHidden(app.Definition.Task);
        }
    }

    /// <summary>Reads at least these services.</summary>
    public async Task<Dictionary<string, ServiceStatus>> ReadSome(IEnumerable<string> ids) =>
        (await Read(ids.Take(2).ToList() is [var only] ? only : null)).Services.ToDictionary(app => app.Definition.Id);

    public async Task<ServiceStatus> App(string id) =>
        (await Read(id)).Services.FirstOrDefault(one => IsMeant(one.Definition)) ?? throw ApiException.NotFound(Kind, id);

    public async Task<List<ServiceDefinition>> Versions(string id) => await Ask(grain => grain.Versions(id)) is [var newest, ..] all
        && Shows(newest) && IsMeant(newest)
            ? [.. all.Where(Shows).Where(IsMeant)]
            : throw ApiException.NotFound(Kind, id);

    public async Task<ServiceDefinition> Version(string id, string version) =>
        (await Versions(id)).Find(app => app.Version == ParseTime(version))
        ?? throw new MarathonException(404, $"{Kind} '{id}' does not exist in version {version}; see 'mesos service versions'");

    public bool Shows(ServiceDefinition app) => _access.Shows(request.Principal, app);

    public async Task<bool> Shows(Deployment deployment) =>
        !_access.HidesAny(request.Principal) || _access.Shows(request.Principal, deployment, _ => false)
        || _access.Shows(request.Principal, deployment, (await ReadSome(deployment.Actions.Select(a => a.ServiceId))).ContainsKey);

    public async Task<bool> Lists(Deployment deployment) => _access.Lists(request.Principal, deployment) && await Shows(deployment);

    /// <summary>Running and ended deployments, newest first.</summary>
    public async Task<IEnumerable<Deployment>> History(ServicesView visible)
    {
        var all = await Ask(grain => grain.Deployments());
        return _access.Filter(request.Principal, visible with { Deployments = all }).Deployments;
    }

    /// <summary>Builds a change from the current state and submits it. The scheduler checks the ACLs of each service in it.</summary>
    public async Task<ServiceResult> Change(Func<Task<ServiceChange>> build, bool forceByDefault = false)
    {
        for (var attempt = 1; ; attempt++)
        {
            var change = await WithUsers(await build()) with
            {
                Force = request.Flag("force", forceByDefault),
                MayDeleteBackups = request.Flag("deleteBackups"),
                Principal = request.Principal,
                ClientIp = request.Http.Connection.RemoteIpAddress?.ToString(),
                Uri = request.Http.Request.Path,
            };
            if (request.IsCheckOnly) change = change with { DryRun = true, HeedsLocks = true };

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

    private async Task<ServiceChange> WithUsers(ServiceChange change)
    {
        var unnamed = change.Edits.Where(edit => edit.Definition is { Task.User: null }).Select(edit => edit.Id).ToList();
        if (!_access.FillsUsers || unnamed.Count == 0) return change;

        var stored = await ReadSome(unnamed);
        ServiceEdit Fill(ServiceEdit edit, IEnumerable<Work> beside)
        {
            if (edit.Definition is not { Task.User: null } given) return edit;

            var mayUseRoot = _access.MayUseRoot(request.Principal, given.Task);
            var former = stored.GetValueOrDefault(edit.Id)?.Definition;
            var filled = UnnamedUsers.Fill(given, former, mayUseRoot, beside);
            return UnnamedUsers.Validate(filled, former) is { } error
                ? throw MarathonException.Invalid(("/user", error))
                : edit with { Definition = filled };
        }

        // The holders of volumes follow the work that mounts them, so that work is filled first.
        var services = change.Edits.Select(edit => Fill(edit, []).Definition).OfType<ServiceDefinition>().Select(Work.Of);
        var work = services.Concat(change.Jobs.Select(job => Work.Of(job.Definition!))).ToList();
        return change with { Edits = [.. change.Edits.Select(edit => Fill(edit, work))] };
    }

    private bool IsMeant(ServiceDefinition service) => service.IsPod == (isPod ?? service.IsPod);

    private ServiceResult Accepted(ServiceResult result, bool dryRun = false)
    {
        if (result.Refusal is not null) throw MarathonException.Of(result);
        if (!dryRun) request.Http.Response.Headers["Marathon-Deployment-Id"] = result.Deployment?.Id;
        return result;
    }

    private async Task Validate(ServiceChange change)
    {
        foreach (var app in change.Edits.Select(edit => edit.Definition).OfType<ServiceDefinition>())
        {
            if (_access.ValidateRole(app.Task.Role) is { } error) throw MarathonException.Invalid(("/role", $"{app.Id}: {error}"));
            await request.Service<Security.SecretUse>().Validate(request.Principal, app.Id, app.Task, launches: app.Instances != 0);
            await Volumes.VolumeRoutes.Validate(request, app);
            await Routes.RouteChecks.Validate(request, app.Id, app.Task, app.Instances == 0 ? [] : app.Publish);
        }

        await request.Service<PatternTrial>().Run(
            change.Edits.Where(edit => edit.Definition?.Instances > 0).Select(edit => (edit.Id, edit.Definition!.Task)));
        var groups = change.PutGroups.Select(group => group.Id).Concat(change.DeleteGroups).ToHashSet();
        if (groups.Count == 0) return;

        // A group's dependencies steer all services below it, also those that the request omits or may not see.
        var all = await Ask(grain => grain.ReadAll());
        var stored = all.Groups.ToDictionary(group => group.Id, group => group.Dependencies);
        var mereFolders = change.PutGroups.Where(one => stored.GetValueOrDefault(one.Id, []).SequenceEqual(one.Dependencies));
        groups.ExceptWith(change.Edits.IsEmpty ? [] : mereFolders.Select(one => one.Id));
        var members = all.Services.Select(app => app.Definition)
            .Where(app => groups.Overlaps(ServiceIds.Lineage(app.Id).Skip(1))).ToList();
        members.ForEach(app => RefuseIfHidden(app.Task));
        var refusal =
            members.Select(app => _access.Refusal(request.Principal, app.Task, !app.Volumes.IsEmpty)).FirstOrDefault(r => r is not null);
        if (refusal is not null) throw new MarathonException(403, refusal);
    }
}
