using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using static MesosOrleans.Services.Marathon.MarathonJson;

namespace MesosOrleans.Services.Marathon;

/// <summary>Reads and writes the fields that become a <see cref="TaskSetup"/>. Marathon has none of them.</summary>
internal static class SetupFields
{
    private const int MaxAliases = 16, MaxHostName = 253;

    private static readonly string[] All = [FileFields.Field, "mounts", "groupNames", "aliases", "allPorts"];

    public static TaskTemplate Read(JsonFields app, string id, TaskTemplate task, bool isService)
    {
        var hasImage = TaskBuilder.ImageOf(task) is not null;
        task = task with
        {
            Templates = TemplateFields.Read(app),
            Files = FileFields.Read(app),
            Mounts = [.. app.Objects("mounts").Select(mount => ReadMount(mount, hasImage))],
            GroupNames = app.Bool("groupNames"),
            Aliases = isService ? [.. app.Texts("aliases").Distinct()] : [],
        };

        ValidateNames(app, id, task);
        ValidateTemplates(app, task, isService);
        new TaskPaths(app, task).Validate();
        return task with { Files = task.Files.Sort((left, right) => string.CompareOrdinal(left.Path, right.Path)) };
    }

    /// <summary>Adds the port for <c>allPorts</c>. It comes last, so that no check or address can name it.</summary>
    public static ServiceDefinition Complete(JsonFields app, ServiceDefinition service)
    {
        var task = service.Task;
        app.Check(task.Mounts.IsEmpty || !service.EveryAgent, "mounts", "excludes everyAgent, because a volume is on one machine");
        if (app.Bool("allPorts") is not true) return service;

        app.Check(HasOwnNetwork(task), "allPorts", "needs a network of the container's own, such as container/bridge");
        return service with { Task = task with { Ports = task.Ports.Add(new() { Protocol = Tunnel.Protocol }) } };
    }

    public static void RefuseInPod(JsonFields pod)
    {
        foreach (var name in All)
        {
            pod.Unsupported(name, "only an app or a job can have this");
        }
    }

    public static JsonObject Write(JsonObject json, TaskTemplate task) => json.With(
        (FileFields.Field, FileFields.Write(task)),
        ("mounts", task.Mounts.IsEmpty ? null : task.Mounts.ToJson(Write)),
        ("groupNames", task.GroupNames),
        ("aliases", task.Aliases.IsEmpty ? null : task.Aliases.ToJson(alias => alias)),
        ("allPorts", task.Ports.Any(port => port.IsTunnel) ? true : null));

    private static JsonObject Write(GroupMount mount) => Fields(
        ("volume", mount.Volume), ("path", mount.Path), ("mode", mount.IsReadOnly ? "RO" : "RW"), ("fromImage", mount.IsFilledFromImage));

    private static bool HasOwnNetwork(TaskTemplate task) => TaskNetworks.ModeOf(task.Container) != DockerNetwork.Host;

    private static GroupMount ReadMount(JsonFields mount, bool hasImage)
    {
        var volume = mount.RequiredText("volume");
        mount.Check(volume == "" || volume.Split('.').All(ServiceIds.IsDnsLabel), "volume", "must be the id of one of the group's volumes");

        var isReadOnly = mount.Choice("mode", "RW", "RO") == "RO";
        var isFilled = mount.Bool("fromImage") ?? hasImage;
        mount.Check(hasImage || !isFilled, "fromImage", "needs an image");
        return new(volume, mount.RequiredText("path"), isReadOnly, isFilled);
    }

    private static void ValidateNames(JsonFields app, string id, TaskTemplate task)
    {
        app.Check(task.GroupNames is not true || HasOwnNetwork(task), "groupNames", "needs a network of the container's own");
        app.Check(task.Aliases.Length <= MaxAliases, "aliases", $"may have at most {MaxAliases} names");
        foreach (var (index, alias) in task.Aliases.Index())
        {
            app.Check(IsHostName(alias), $"aliases({index})", "must be a host name of letters, digits and -._, other than localhost");
        }

        var isInGroup = ServiceIds.Parent(id) != ServiceIds.Root;
        app.Check(isInGroup || task.Mounts.IsEmpty, "mounts", "needs a group, which declares the volumes");
        app.Check(isInGroup || task.Aliases.IsEmpty, "aliases", "needs a group, in which the names count");
        app.Check(isInGroup || task.GroupNames is not true, "groupNames", "needs a group");
    }

    private static bool IsHostName(string name) => name is { Length: > 0 and <= MaxHostName } && char.IsAsciiLetterOrDigit(name[0])
        && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '.' or '_')
        && !name.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    private static void ValidateTemplates(JsonFields app, TaskTemplate task, bool isService)
    {
        if (task.Templates.IsEmpty && task.Files.IsEmpty) return;

        var scope = new TemplateScope(task, isService);
        foreach (var (name, text) in task.Templates)
        {
            TemplateFields.Validate(app.Object("env").Object(name), text!, scope, isVariable: true);
        }

        foreach (var (fields, file) in app.Objects(FileFields.Field).Zip(task.Files))
        {
            if (file.Kind == TaskFileKind.Template) TemplateFields.Validate(fields, file.Content, scope, isVariable: false);
        }
    }
}
