using System.Text.Json.Nodes;
using MesosOrleans.Http;

namespace MesosOrleans.Services.Definitions;

/// <summary>Turns a group document into a change. A list of apps, pods or groups that is given replaces the stored list.</summary>
internal sealed class GroupUpdate
{
    private readonly GroupTree _tree;
    private readonly GroupWrite _kind;
    private readonly Dictionary<string, ServiceDefinition> _stored;
    private readonly Dictionary<string, ServiceEdit> _edits = [];
    private readonly Dictionary<string, ServiceGroup> _groups = [];
    private readonly List<ServiceStatus> _replacedApps = [];
    private readonly List<string> _replacedGroups = [];
    private readonly ChangeSize _size = new();
    private readonly Dictionary<string, string[]> _writtenDependencies = [];

    /// <summary>By group: its version when the document was read, if the document says so.</summary>
    private readonly Dictionary<string, DateTimeOffset> _readAt = [];

    private GroupUpdate(GroupTree tree, GroupWrite kind)
    {
        _tree = tree;
        _stored = tree.View.Services.ToDictionary(app => app.Definition.Id, app => app.Definition);
        _kind = kind;
    }

    public static bool IsGroup(JsonNode? body) =>
        body is JsonObject group && (group.ContainsKey("apps") || group.ContainsKey("pods") || group.ContainsKey("groups"));

    /// <summary>The group that a request means. A relative ID names the URL's group if it can, and otherwise one below it.</summary>
    public static string IdOf(JsonNode? body, string url) =>
        (body as JsonObject)?["id"]?.ToString() is not { } id || url.EndsWith("/" + id.TrimEnd('/'), StringComparison.Ordinal)
            ? url
            : ServiceIds.Resolve(id, url);

    public static ServiceChange Put(GroupTree tree, string url, JsonNode? body, GroupWrite kind)
    {
        var errors = new FieldErrors();
        var update = new GroupUpdate(tree, kind);
        var id = IdOf(body, url);
        var group = new JsonFields(body?.DeepClone(), "", errors);
        group.Check(group.Text("id") is null || id == url || ServiceIds.IsBelow(id, url), "id", $"must be '{url}' or below it");
        if (group.Number("scaleBy") is { } factor) update.Scale(group, id, factor, errors);
        else update.Read(group, id);
        group.RefuseUnknown();
        errors.ThrowIfAny();
        update.ResolveAsMarathon();
        return update.ToChange();
    }

    public static ServiceChange Delete(GroupTree tree, string id) =>
        new() { Edits = [.. tree.AppsBelow(id).Select(Delete)], DeleteGroups = [id], ExpectedVersion = tree.View.Version };

    public static ServiceChange Delete(IEnumerable<ServiceStatus> apps) => new() { Edits = [.. apps.Select(Delete)] };

    private static ServiceEdit Delete(ServiceStatus app) => new() { Id = app.Definition.Id, ExpectedVersion = app.Definition.Version };

    private void Scale(JsonFields group, string id, double factor, FieldErrors errors)
    {
        if (_tree.Find(id) is null) throw ApiException.NotFound("Group", id);
        foreach (var name in group.Names.Except(["id", "scaleBy"])) group.Error(name, "must not be given together with scaleBy");
        foreach (var app in _tree.AppsBelow(id).Select(status => status.Definition).Where(app => !GroupVolumes.IsHolder(app)))
        {
            _size.Add(app);
            var count = Math.Ceiling(app.Instances * WrittenNumber.Of(factor));
            _edits[app.Id] = AppUpdate.Scale(app, app.EveryAgent ? Math.Min(count, 1) : count, $"/scaleBy({app.Id})", errors);
        }
    }

    private void Read(JsonFields group, string id)
    {
        if (id != ServiceIds.Root && ServiceIds.Validate(id) is { } error) group.Error("id", error);
        _size.Add(id.Length * (1L + group.Items("dependencies").Length));
        group.Unsupported("enforceRole", "give each app a role, and restrict roles with --acls");
        ReadVersion(group, id);
        if (!group.Names.Except(["id", "version"]).Any() && ServiceIds.Parent(id) is var parent && !_groups.ContainsKey(parent))
        {
            group.Unsupported("version", "groups have no history; roll back each app");
        }

        var kept = _kind == GroupWrite.WholeFile ? [] : _tree.Find(id)?.Dependencies ?? [];
        var dependencies = group.Has("dependencies") ? ServiceIds.ReadDependencies(group, id) : kept;
        if (group.Has("dependencies")) _writtenDependencies[id] = [.. group.Texts("dependencies")];
        group.Check(_groups.TryAdd(id, new ServiceGroup { Id = id, Dependencies = dependencies }), "id", "is given twice");
        _replacedApps.AddRange(_tree.AppsIn(id).Where(one => group.Has(one.Definition.IsPod ? "pods" : "apps")));
        if (group.Has("groups")) _replacedGroups.AddRange(_tree.GroupsIn(id));
        var (apps, pods) = (group.Objects("apps"), group.Objects("pods"));
        foreach (var fields in apps.Concat(pods))
        {
            if (!pods.Contains(fields)) AddHiddenFields(fields, id);

            var app = AppReader.ReadAppOrPod(fields, pods.Contains(fields), id);
            _size.Add(app);
            fields.Check(_edits.TryAdd(app.Id, AppUpdate.Edit(_stored.GetValueOrDefault(app.Id), app)), "id", "is given twice");
        }

        foreach (var child in group.Objects("groups"))
        {
            var childId = ServiceIds.Resolve(child.RequiredText("id"), id);
            child.Check(ServiceIds.IsBelow(childId, id), "id", $"must be below the group '{id}'");
            Read(child, childId);
        }
    }

    private void AddHiddenFields(JsonFields app, string group)
    {
        if (app.NonEmptyText("id") is not { } name) return;

        var id = ServiceIds.Resolve(name, group);
        var stored = _stored.GetValueOrDefault(id);
        HiddenFieldsLabel.Validate(app, stored);
        var keepsHidden = _kind == GroupWrite.Marathon || AppUpdate.IsMarathonsReport(app);
        if (keepsHidden && !AppUpdate.IsFullReport(app)) app.AddMissing(AppUpdate.HiddenFields(stored));
    }

    private void ReadVersion(JsonFields group, string id)
    {
        if (group.Node("version")?.ToString() is not { Length: > 0 } text)
        {
            // A list of apps that GET has answered looks like a group. All that it tells is that it was read after their last changes.
            var apps = group.Has("id") ? [] : group.Node("apps") as JsonArray ?? [];
            var reports = apps.OfType<JsonObject>().Where(app => app["versionInfo"] is not null);
            if (reports.Max(app => MarathonJson.ParseTime(app["version"]?.ToString())) is { } newest) _readAt[id] = newest;

            return;
        }

        if (MarathonJson.ParseTime(text) is not { } time)
        {
            group.Check(_kind != GroupWrite.Marathon, "version", "must be a time, as GET gives it");
            return;
        }

        _readAt[id] = time;
        group.Check(_kind != GroupWrite.WholeFile, "version", "marks an answer of GET, which lacks the jobs, so --prune would remove them");
    }

    /// <summary>When the nearest group at or above this ID was read, or null.</summary>
    private DateTimeOffset? ReadAt(string id) =>
        _readAt.TryGetValue(id, out var time) ? time : id == ServiceIds.Root ? null : ReadAt(ServiceIds.Parent(id));

    /// <summary>What would go although the document's author may not have seen it, or null.</summary>
    private string? FindUnseen(IEnumerable<ServiceStatus> deleted, List<string> omittedGroups)
    {
        var apps = deleted.Select(app => app.Definition).Where(app => app.Version > ReadAt(app.Id)).Select(app => app.Id);

        // A group has no version of its own, so without apps nothing tells its age.
        var groups = omittedGroups.Where(id => !_tree.AppsBelow(id).Any());
        return apps.Concat(groups.Where(id => _tree.View.Version > ReadAt(id))).FirstOrDefault();
    }

    /// <summary>Marathon starts a group's relative dependency at the group itself. That counts where our rule finds nothing.</summary>
    private void ResolveAsMarathon()
    {
        if (_writtenDependencies.Count == 0) return;

        var known = _stored.Keys.Concat(_edits.Keys).Concat(_groups.Keys).SelectMany(ServiceIds.Lineage).ToHashSet();
        foreach (var (id, written) in _writtenDependencies)
        {
            _groups[id] = _groups[id] with { Dependencies = [.. written.Select(one => Resolve(one, id)).Distinct()] };
        }

        string Resolve(string dependency, string group)
        {
            var ours = ServiceIds.Resolve(dependency, ServiceIds.Parent(group));
            var marathons = ServiceIds.Resolve(dependency, group);
            return !known.Contains(ours) && known.Contains(marathons) ? marathons : ours;
        }
    }

    private ServiceChange ToChange()
    {
        var change = new ServiceChange { Edits = [.. _edits.Values], PutGroups = [.. _groups.Values] };
        if (_kind != GroupWrite.Marathon) return change;

        foreach (var edit in _edits.Values) AppUpdate.DemandKind(_stored.GetValueOrDefault(edit.Id), edit.Definition!.IsPod);
        var omitted = _replacedGroups.Except(_groups.Keys.SelectMany(ServiceIds.Lineage)).ToList();
        var deleted = _replacedApps.Concat(omitted.SelectMany(_tree.AppsBelow)).Where(app => !_edits.ContainsKey(app.Definition.Id));
        if (FindUnseen(deleted, omitted) is { } unseen)
        {
            throw MarathonException.Of(
                ServiceRefusal.Stale, $"This would delete {unseen}, which may be newer than the document: GET the group and change that.");
        }

        // An omission is too weak a reason to destroy data.
        return change with { Edits = [.. change.Edits, .. deleted.Select(Delete)], DeleteGroups = [.. omitted], KeepsVolumes = true };
    }
}

/// <summary>Says what becomes of that which a group document omits.</summary>
internal enum GroupWrite
{
    /// <summary>Omitted services and a group's omitted dependencies stay. The omitted fields of a service get their defaults.</summary>
    File,

    /// <summary>Like a file, but omitted dependencies go. The caller removes the omitted work.</summary>
    WholeFile,

    /// <summary>Marathon's PUT deletes what a list omits. The <see cref="AppUpdate.HiddenFields"/> of the other apps stay.</summary>
    Marathon,
}
