using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using static MesosOrleans.Services.Definitions.MarathonJson;
using static MesosOrleans.Silo.Http.Api.ApiRequest;
using static MesosOrleans.Silo.Http.Marathon.MarathonRequest;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary><c>/v2/tasks</c>, and the routes that kill an app's tasks.</summary>
internal sealed class TaskRoutes(MarathonRequest request)
{
    private readonly SchedulerClient _scheduler = new(request, isPod: false);

    public Task<IResult> Answer() => (request.Method, request.Parts) switch
    {
        ("GET", []) => List(ServiceIds.Root),
        ("DELETE", [var id, "volumes", var number]) => new Volumes.VolumeRemoval(request).Destroy(id, number),
        ("POST", ["delete"]) => KillListed(),
        ("POST", [var id, "keep-volumes"]) => KeepVolumes(id),
        _ => throw request.NoRoute(),
    };

    public async Task<IResult> List(string group)
    {
        var states = request.Values("status").Concat(request.Values("status[]")).SelectMany(StatesOf).ToList();
        var apps = (await _scheduler.Read()).Services.Where(app => !app.Definition.IsPod && ServiceIds.IsBelow(app.Definition.Id, group));
        if (request.Http.Request.Headers.Accept == "text/plain") return Results.Text(string.Concat(apps.Select(StatusWriter.Backends)));
        var tasks = apps.SelectMany(StatusWriter.Tasks).Where(task => states.Count == 0 || states.Contains(task.State));
        return Json(Fields(("tasks", tasks.ToJson(Node))));
    }

    public async Task<IResult> KillAll(string id)
    {
        var (app, host) = (await _scheduler.App(id), request.Value("host"));
        return await Kill([.. Killable(app).Where(one => host is null or "*" || one.Task.Host == host)]);
    }

    public async Task<IResult> KillOne(string id, string task) => await Kill(Find([await _scheduler.App(id)], [task]), isSingle: true);

    private static string[] StatesOf(string status) => status.ToUpperInvariant() switch
    {
        "RUNNING" => ["TASK_RUNNING"],
        "STAGING" => ["TASK_STAGING", "TASK_STARTING"],
        _ => throw new MarathonException(400, $"The parameter 'status' is '{status}': expected running or staging"),
    };

    private IEnumerable<Copy> Killable(ServiceStatus app) =>
        app.Tasks.Concat(request.Flag("wipe") ? app.Reserved : []).Select(task => new Copy(app.Definition, task));

    private List<Copy> Find(IEnumerable<ServiceStatus> apps, IEnumerable<string> ids)
    {
        var copies = apps.SelectMany(Killable).SelectMany(copy => new[] { (Id: copy.Task.Id, copy), (Id: copy.Task.InstanceId, copy) })
            .ToDictionary(one => one.Id, one => one.copy);
        return [.. ids.Select(id => copies.GetValueOrDefault(id) ?? throw ApiException.NotFound("Task", id)).Distinct()];
    }

    private async Task<IResult> KillListed()
    {
        var errors = new FieldErrors();
        var body = new JsonFields(await request.Body(), "", errors);
        body.Check(body.Has("ids"), "ids", "is required");
        var ids = body.Texts("ids");
        body.RefuseUnknown();
        errors.ThrowIfAny();
        var named = ids.ToHashSet();
        await _scheduler.RefuseIfHidden(app => Killable(app).Any(copy => named.Overlaps([copy.Task.Id, copy.Task.InstanceId])));
        return await Kill(Find((await _scheduler.Read()).Services, ids));
    }

    private async Task<IResult> KeepVolumes(string id)
    {
        request.RefuseUnreadParameters();
        await _scheduler.RefuseIfHidden(app => app.Tasks.Concat(app.Reserved).Any(task => task.Id == id || task.InstanceId == id));
        var kept = (await _scheduler.Command(grain => grain.KeepVolumes(id, request.Principal))).Tasks[0];
        return Json(new MessageAnswer(
            $"{kept.ServiceId[1..]}#{kept.Index} goes on with its data on {kept.Host}. 'mesos volumes' lists the other data as replaced."));
    }

    private async Task<IResult> Kill(List<Copy> copies, bool isSingle = false)
    {
        var kill = new ServiceKill
        {
            TaskIds = [.. copies.Select(copy => copy.Task.Id)],
            Scale = request.Flag("scale"),
            Wipe = request.Flag("wipe"),
            Force = request.Flag("force"),
            Principal = request.Principal,
        };
        if (kill is { Scale: true, Wipe: true }) throw new MarathonException(400, "You cannot use scale and wipe at the same time.");
        var result = await _scheduler.Command(grain => grain.Kill(kill));
        var tasks = copies.Select(copy => Node(StatusWriter.Task(copy.App, copy.Task)));
        return kill.Scale ? Deployed(result) : Json(isSingle ? Fields(("task", tasks.First())) : Fields(("tasks", tasks.ToJson(t => t))));
    }

    private sealed record Copy(ServiceDefinition App, ServiceTask Task);
}
