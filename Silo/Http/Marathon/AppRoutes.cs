using System.Collections.Immutable;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using static MesosOrleans.Services.Definitions.MarathonJson;
using static MesosOrleans.Silo.Http.Api.ApiRequest;
using static MesosOrleans.Silo.Http.Marathon.MarathonRequest;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary><c>/v2/apps</c>.</summary>
internal sealed class AppRoutes(MarathonRequest request)
{
    private readonly SchedulerClient _scheduler = new(request, isPod: false);

    private Embed Embedded => StatusWriter.ParseEmbed(request.Values("embed"));

    // No version or task ID is a valid part of an app's ID, so /shop/tasks/worker can be an app.
    public async Task<IResult> Answer() => (request.Method, request.Parts) switch
    {
        ("GET", []) => await List(ServiceIds.Root),
        ("GET", [.. var group, "*"]) => await List(Id(group)),
        ("GET", [.. var group, "*", "tasks"]) => await new TaskRoutes(request).List(Id(group)),
        ("GET", [.. [_, ..] id, "tasks"]) => Json(Fields(("tasks", StatusWriter.Tasks(await _scheduler.App(Id(id))).ToJson(Node)))),
        ("GET", [.. [_, ..] id, "versions"]) =>
            Json(new VersionList([.. (await _scheduler.Versions(Id(id))).Select(app => app.Version)])),
        ("GET", [.. var id, "versions", var time]) when time.Contains(':') =>
            Json(AppWriter.Write(await _scheduler.Version(Id(id), time), extras: request.Flag("allFields"))),
        ("GET", var id) => await Show(Id(id)),
        ("POST", []) => await Create(),
        ("POST", [.. var id, "restart"]) => await Edit(Id(id), app => AppUpdate.Edit(app, app) with { Restart = true }),
        ("PUT" or "PATCH", var id) => await Update(id is [] ? null : Id(id)),
        ("DELETE", [.. [_, ..] id, "tasks"]) => await new TaskRoutes(request).KillAll(Id(id)),
        ("DELETE", [.. var id, "tasks", var task]) when Tasks.TaskIds.MayBeOne(task) =>
            await new TaskRoutes(request).KillOne(Id(id), task),
        ("DELETE", [_, ..] id) => await Edit(Id(id), app => new ServiceEdit { Id = app.Id }, forceByDefault: true),
        _ => throw request.NoRoute(),
    };

    /// <summary>
    /// Reads one definition, or an array of them, into a change. <paramref name="url"/> is the ID that the URL names. Without <paramref
    /// name="isPod"/>, each definition shows its kind, and may replace a service of the other kind.
    /// </summary>
    public async Task<ServiceChange> ReadChange(JsonNode? body, string? url, bool partial, bool? isPod = false)
    {
        List<(JsonNode? Node, string Path)> items =
            url is null && body is JsonArray list ? [.. list.Select((node, index) => (node, $"/({index})"))] : [(body, "")];
        var (errors, edits, size) = (new FieldErrors(), new Dictionary<string, ServiceEdit>(), new ChangeSize());
        var apps = await _scheduler.ReadSome(items.Select(item => IdOf(item.Node)));
        foreach (var (node, path) in items)
        {
            var (id, given) = (IdOf(node), new JsonFields(node, path, errors));
            if (node is not JsonObject update) continue;

            given.Check(!edits.ContainsKey(id), "id", "is given twice");
            if (edits.ContainsKey(id)) continue;
            var stored = apps.GetValueOrDefault(id)?.Definition;
            if (stored is not { IsPod: false } && request.Method == HttpMethods.Patch) throw ApiException.NotFound("App", id);
            if (isPod is { } wanted) AppUpdate.DemandKind(stored, wanted);
            var named = url is null ? given.RequiredText("id") : given.NonEmptyText("id") ?? id;
            var isSame = ServiceIds.Resolve(named) == id || ServiceIds.Resolve(named, ServiceIds.Parent(id)) == id;
            given.Check(isSame, "id", $"is '{named}', but the URL names '{id}'");

            var isMixed = stored is not null && !PodReader.IsPod(update) && AppUpdate.MixesVersions(stored, given);
            given.Check(!isMixed, "version", "must be given alone to go back to it: make the other changes afterwards");
            var version = given.Names.Except(["id"]).SequenceEqual(["version"]) ? given.Text("version") : null;
            var target = version is null ? null : await new SchedulerClient(request, isPod).Version(id, version);
            var whole = target is not null ? SettingsOf(target, stored) : Complete(update, given, stored);
            var fields = new JsonFields(whole.With(("id", id)), path, errors);
            var app = AppReader.ReadAppOrPod(fields, isPod ?? PodReader.IsPod(whole));

            // The version tells the scheduler that this is a rollback, which may name smaller volumes.
            edits[id] = AppUpdate.Edit(stored, app with { Version = target?.Version ?? default });
            size.Add(edits[id].Definition!);
            fields.RefuseUnknown();
        }

        errors.ThrowIfAny();
        return new ServiceChange { Edits = [.. edits.Values] };

        static JsonObject SettingsOf(ServiceDefinition target, ServiceDefinition? stored) =>
            AppWriter.WriteSettings(target.WithLiveSettingsOf(stored ?? target));

        JsonObject Complete(JsonObject update, JsonFields given, ServiceDefinition? stored)
        {
            HiddenFieldsLabel.Validate(given, stored);
            var isWhole = stored is null || !partial || AppUpdate.IsFullReport(given);
            if (isWhole) TeamDefaults.Apply(request, update);

            var whole = AddOmitted(update, stored, !isWhole, isPod);
            if (!isWhole) TeamDefaults.ApplyToChange(request, whole, update, stored!);
            return whole;
        }

        string IdOf(JsonNode? app) => url ?? ServiceIds.Resolve((app as JsonObject)?["id"]?.ToString() ?? "");
    }

    /// <summary>Adds what the update leaves as it is.</summary>
    private static JsonObject AddOmitted(JsonObject update, ServiceDefinition? basis, bool partial, bool? isPod)
    {
        var whole = update.DeepClone().AsObject();
        if (basis is null) return whole;
        if (partial) return AppUpdate.Merge(basis, update);

        var given = new JsonFields(whole, "", new());
        var keepsHidden = isPod is false ? !AppUpdate.IsFullReport(given) : AppUpdate.IsMarathonsReport(given);
        if (keepsHidden) given.AddMissing(AppUpdate.HiddenFields(basis));

        return whole;
    }

    private static string Id(string[] parts) => ServiceIds.Join(parts);

    private async Task<IResult> List(string group)
    {
        var (id, cmd, embed, now) = (request.Value("id") ?? "", request.Value("cmd") ?? "", Embedded, request.Now);
        var query = string.Join(',', request.Values("label"));
        var selector = LabelSelector.Parse(query);
        var apps = (await _scheduler.Read()).Services.Where(status => status.Definition is { IsPod: false } app
            && ServiceIds.IsBelow(app.Id, group) && app.Id.Contains(id, StringComparison.OrdinalIgnoreCase)
            && (app.Task.Cmd ?? "").Contains(cmd, StringComparison.OrdinalIgnoreCase) && selector(LabelsOf(app)));
        return Json(Fields((request.Parts is [] ? "apps" : "*", apps.ToJson(app => StatusWriter.App(app, embed, now)))));

        ImmutableArray<Label> LabelsOf(ServiceDefinition app) => query != "" && HiddenFieldsLabel.ValueOf(app) is { } hidden
            ? app.Task.Labels.Add(new(HiddenFieldsLabel.Name, hidden))
            : app.Task.Labels;
    }

    private async Task<IResult> Show(string id) =>
        Json(Fields(("app", StatusWriter.App(await _scheduler.App(id), Embedded | Embed.Tasks | Embed.LastTaskFailure, request.Now))));

    private async Task<IResult> Create()
    {
        var body = await request.Definitions() as JsonObject
            ?? throw MarathonException.Invalid(("/", "must be an object; PUT takes an array"));
        if (GroupUpdate.IsGroup(body)) throw MarathonException.Invalid(("/", "is a group: send it to /v2/groups"));
        var result = await _scheduler.Change(async () => await ReadChange(body, null, partial: false) switch
        {
            { Edits: [{ MustBeNew: false } edit] } =>
                throw MarathonException.Of(ServiceRefusal.Exists, $"An app with id [{edit.Id}] already exists."),
            var change => change,
        });
        var app = new ServiceStatus { Definition = result.Definitions[0], DeploymentId = result.Deployment?.Id };
        var http = request.Http;
        http.Response.Headers.Location = $"{http.Request.Scheme}://{http.Request.Host}/v2/apps{app.Definition.Id}";
        return Json(StatusWriter.App(app, Embed.Tasks, request.Now), StatusCodes.Status201Created);
    }

    private async Task<IResult> Update(string? id)
    {
        var body = await request.Definitions();
        var partial = request.Method == HttpMethods.Patch || request.Flag("partialUpdate", otherwise: true);
        var result = await _scheduler.Change(() => ReadChange(body, id, partial));
        var isNew = id is not null && result.Deployment?.Actions is [{ Type: DeploymentActionType.Start }];
        return Deployed(result, isNew ? StatusCodes.Status201Created : StatusCodes.Status200OK);
    }

    private async Task<IResult> Edit(string id, Func<ServiceDefinition, ServiceEdit> edit, bool forceByDefault = false) =>
        Deployed(await _scheduler.Change(async () => new() { Edits = [edit((await _scheduler.App(id)).Definition)] }, forceByDefault));
}
