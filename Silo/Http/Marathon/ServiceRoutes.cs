using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Http.Jobs;
using MesosOrleans.Silo.Routes;
using MesosOrleans.Silo.Services;

using static MesosOrleans.Services.Definitions.MarathonJson;
using static MesosOrleans.Silo.Http.Api.ApiRequest;
using static MesosOrleans.Silo.Http.Marathon.MarathonRequest;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary><c>/v2/services</c>, for what Marathon's routes cannot say without breaking its clients.</summary>
internal sealed class ServiceRoutes(MarathonRequest request)
{
    private readonly SchedulerClient _scheduler = new(request);

    public async Task<IResult> Answer() => (request.Method, request.Parts) switch
    {
        ("GET", []) => Json(Fields(("services", (await _scheduler.Read()).Services.ToJson(app => StatusWriter.Service(app, request.Now))))),
        ("GET", var id) => await Show(ServiceIds.Join(id)),
        ("POST", []) => await Apply(),
        ("POST", [.. var id, "rollback"]) => Deployed(await RollBack(ServiceIds.Join(id))),
        _ => throw request.NoRoute(),
    };

    /// <summary>Marathon's GET of one app wraps it.</summary>
    private static JsonNode? Unwrap(JsonNode? body) =>
        body is JsonObject { Count: 1 } answer && answer["app"] is JsonObject app ? app.DeepClone() : body;

    private void RefuseGroupOfTeam(string group)
    {
        if (request.Service<ServiceAccess>().IsGroupOfTeam(group))
        {
            throw MarathonException.Invalid(
                ("/", $"{group} is the group of a whole team, so --prune would remove its other projects too: remove work by name"));
        }
    }

    private async Task<IResult> Show(string id)
    {
        var app = await _scheduler.App(id);
        var last = await _scheduler.Ask(grain => grain.Deployments(id)) is [var newest, ..] && await _scheduler.Shows(newest)
            ? DeploymentWriter.WriteProgress(newest, other => other == id ? app : null)
            : null;
        var secrets = app.Tasks.All(task => task.SecretVersions.IsEmpty) ? null : await request.Service<Security.SecretStore>().Refresh();
        var ready = app.Tasks.LastOrDefault(copy => copy.ConfigVersion == app.Definition.ConfigVersion && WorkProblems.IsReady(app, copy));
        var addresses = await request.Service<IGrainFactory>().AddressesOf(app.Definition, ready?.Id);
        return Json(StatusWriter.Service(app, request.Now, last, secrets, addresses is [] ? null : addresses));
    }

    private async Task<IResult> Apply()
    {
        // A volume takes its owner from the work that mounts it, and needs the defaults itself if there is none.
        var written = TeamDefaults.Apply(request, Unwrap(await request.Definitions()));
        var body = TeamDefaults.Apply(request, VolumeHolders.Expand(written));
        var dryRun = request.Flag("dryRun") || request.IsCheckOnly;
        var jobs = new GroupJobs(request, body);
        var prunes = request.Flag("prune");
        var group = GroupUpdate.IsGroup(body) ? GroupUpdate.IdOf(body, ServiceIds.Root) : ServiceIds.Root;
        if (prunes && group == ServiceIds.Root)
        {
            throw MarathonException.Invalid(("/", "--prune needs a file that is one group, with an 'id' and its 'apps' or 'jobs'"));
        }

        var kind = prunes ? GroupWrite.WholeFile : GroupWrite.File;
        var removed = OmittedWork.None;
        var before = new Dictionary<string, ServiceStatus>();
        string[] warnings = [];
        ServiceDifference[] groupChanges = [];
        var result = await _scheduler.Change(async () =>
        {
            var tree = !jobs.IsAlone && GroupUpdate.IsGroup(body) ? new GroupTree(await _scheduler.Read()) : null;
            var change = jobs.IsAlone ? new()
                : tree is not null ? GroupUpdate.Put(tree, ServiceIds.Root, body, kind)
                : await new AppRoutes(request).ReadChange(body, null, partial: false, isPod: null);
            groupChanges = tree is null ? [] : [.. DeploymentWriter.GroupChanges(tree, change.PutGroups)];
            before = await _scheduler.ReadSome(change.Edits.Select(edit => edit.Id));
            await jobs.Validate(change);
            var looksForOmitted = group != ServiceIds.Root && (prunes || dryRun);
            var omitted = looksForOmitted ? await OmittedWork.Find(request, group, change, jobs) : OmittedWork.None;
            if (prunes && omitted.Reminders().Any()) RefuseGroupOfTeam(group);
            removed = prunes ? omitted : OmittedWork.None;
            var dependencies = await GroupDependencies.Read(request, change, jobs);
            change = jobs.AddTo(change);
            warnings = [.. dependencies.Warnings(removed), .. prunes ? omitted.KeptVolumes() : omitted.Reminders()];
            if (prunes) change = omitted.AddTo(change, jobs);
            return change with { DryRun = dryRun };
        });
        var actions = result.Deployment!.Actions.ToDictionary(action => action.ServiceId);
        var changes = result.Definitions.Select(app => DeploymentWriter.Change(
            before.GetValueOrDefault(app.Id)?.Definition, app, actions.GetValueOrDefault(app.Id)?.Type, !result.Deployment.Jobs.IsEmpty));
        var receipt = dryRun ? new() : DeploymentWriter.Receipt(result.Deployment);
        var jobChanges = jobs.Differences(result.Deployment);
        var removals = await removed.Apply(request, dryRun);
        if (dryRun && result.Message is { } deletions) warnings = [.. warnings, deletions];

        ServiceDifference[] all = [.. changes, .. jobChanges, .. groupChanges, .. removals];
        return Json(receipt with { Changes = all, Warnings = warnings is [] ? null : warnings });
    }

    private async Task<ServiceResult> RollBack(string id)
    {
        var version = request.Value("version");
        if (version is null && id != ServiceIds.Root && (await _scheduler.Read(id)).Services.IsEmpty)
        {
            var members = (await _scheduler.Read()).Services.Where(one => ServiceIds.IsBelow(one.Definition.Id, id)).ToList();
            if (members is [_, ..]) id = await _scheduler.Rollbacks.LatestOf(id, members);
        }

        var history = await _scheduler.Ask(grain => grain.Deployments(id));
        if (version is null && ServiceRollback.RunningOf(id, history) is { } running)
        {
            await _scheduler.RefuseIfHidden(app => app.DeploymentId == running.Id);
            return await _scheduler.Command(grain => grain.Cancel(running.Id, revert: true, request.Principal));
        }

        return await _scheduler.Change(async () =>
        {
            var service = await _scheduler.App(id);
            if (version is null) return await _scheduler.Rollbacks.OfService(service);

            return new ServiceChange { Edits = [AppUpdate.GoBack(service.Definition, await _scheduler.Version(id, version))] };
        });
    }
}
