using System.Text.Json.Nodes;
using MesosOrleans.Http;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Silo.Services;
using static MesosOrleans.Services.Definitions.MarathonJson;
using static MesosOrleans.Silo.Http.Api.ApiRequest;
using static MesosOrleans.Silo.Http.Marathon.MarathonRequest;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary><c>/v2/groups</c>.</summary>
internal sealed class GroupRoutes(MarathonRequest request)
{
    private readonly SchedulerClient _scheduler = new(request);

    public async Task<IResult> Answer()
    {
        var id = ServiceIds.Join(request.Parts);
        return (request.Method, request.Parts) switch
        {
            ("GET", _) => Json(Show(await Tree(), id)),
            ("POST" or "PUT", [.., "versions", var time]) when time.Contains(':') =>
                throw new MarathonException(422, "Groups have no history: roll back each app"),
            ("POST" or "PUT", _) => await Put(id),
            ("DELETE", _) => await Delete(id),
            _ => throw request.NoRoute(),
        };
    }

    private static GroupTree Require(GroupTree tree, string id) =>
        tree.Find(id) is null ? throw ApiException.NotFound("Group", id) : tree;

    private async Task<GroupTree> Tree() => new(await _scheduler.Read());

    private JsonNode Show(GroupTree tree, string id)
    {
        string[] levels = ["group.groups", "group.apps", "group.pods"];
        var embeds = request.Values("embed") is [_, ..] given ? given : levels;
        var (embed, now, parent) = (StatusWriter.ParseEmbed(embeds.Except(levels)), request.Now, ServiceIds.Parent(id));
        var withApps = embeds.Any(name => name.StartsWith("group.apps", StringComparison.Ordinal));
        return (tree.Find(id) is null ? request.Parts : []) switch
        {
            [.., "apps"] => Require(tree, parent).AppsBelow(parent).Where(one => !one.Definition.IsPod)
                .ToJson(app => StatusWriter.App(app, embed, now)),
            [.., "versions"] => new JsonArray(Time(Require(tree, parent).View.Version)),
            [.., "versions", var time] when ParseTime(time) == tree.View.Version => Write(ServiceIds.Parent(parent)),
            _ => Write(id),
        };

        JsonNode Write(string group) =>
            Require(tree, group).Write(
                group, withApps ? app => StatusWriter.App(app, embed, now) : null, embeds.Contains("group.groups"),
                embeds.Contains("group.pods"));
    }

    private async Task<IResult> Delete(string id)
    {
        if (request.Flag("onlyOwn")) return Deployed(await _scheduler.Change(async () => DeleteOwn(Require(await Tree(), id), id)));
        await _scheduler.RefuseIfHidden(app => ServiceIds.IsBelow(app.Definition.Id, id));
        return Deployed(await _scheduler.Change(async () => GroupUpdate.Delete(Require(await Tree(), id), id)));
    }

    /// <summary>Any team can put a service into a group, and that must not keep the others from removing theirs.</summary>
    private ServiceChange DeleteOwn(GroupTree tree, string id)
    {
        var access = request.Service<ServiceAccess>();
        var own = tree.AppsBelow(id).Where(app => access.Owns(request.Principal, app.Definition.Task)).ToList();
        return own.Count > 0
            ? GroupUpdate.Delete(own)
            : throw new MarathonException(403, $"Not authorized: no service of {id} belongs to {request.Principal ?? "(nobody)"}");
    }

    private async Task<IResult> Put(string url)
    {
        var body = TeamDefaults.Apply(request, await request.Definitions());
        var dryRun = request.Flag("dryRun");
        var creates = request.Method == HttpMethods.Post;
        var id = GroupUpdate.IdOf(body, url);
        var result = await _scheduler.Change(async () =>
        {
            var tree = await Tree();
            var kind = creates ? GroupWrite.File : GroupWrite.Marathon;
            var change = GroupUpdate.Put(tree, url, body, kind) with { DryRun = dryRun };
            return creates && (id == ServiceIds.Root ? !tree.View.Services.IsEmpty : tree.Find(id) is not null)
                ? throw MarathonException.Of(ServiceRefusal.Exists, $"Group {id} is already created. Use PUT to change this group.")
                : change;
        });
        return dryRun
            ? Json(Fields(("steps", Node(DeploymentWriter.Steps(result.Deployment!)))))
            : Deployed(result, creates ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }
}
