using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services.Definitions;

/// <summary>Reads the fields of an app that say what to run and where. Jobs have the same fields.</summary>
internal static class TaskReader
{
    private static readonly Dictionary<string, ConstraintOperator> Operators =
        Enum.GetValues<ConstraintOperator>().ToDictionary(one => MarathonJson.Upper(one), StringComparer.OrdinalIgnoreCase);

    /// <summary>Only a service gets a port by default, and may have persistent volumes.</summary>
    public static TaskTemplate Read(JsonFields app, string id, bool isService = false)
    {
        app.Advise("image", "write container: {docker: {image: NAME}}");
        app.Advise("command", "write cmd for a shell command, or args for a list of words");
        app.Advise("environment", "write env");
        app.Advise("variables", "declare them at the top of a file for 'mesos service run', which replaces them; a task's own are env");
        app.Unsupported("tty", "tasks have no terminal; 'mesos exec' opens one");
        app.Unsupported("storeUrls", "use fetch");
        app.Unsupported("executorResources", "commands need no executor");
        if (app.Text("executor") != "//cmd") app.Unsupported("executor", "use cmd or args");

        var container = ContainerReader.Read(app, isService);
        var (cmd, args) = (app.NonEmptyText("cmd"), app.Texts("args"));
        app.Check(cmd is null || args.IsEmpty, "args", "must not be given together with cmd");
        app.Check(cmd is not null || !args.IsEmpty || app.Object("container").Has("docker"), "cmd", "is required without args or an image");

        var (role, accepted) = ReadRoles(app, app);
        var defaults = new TaskTemplate();
        var (cpus, mem) = (app.Number("cpus", 0.001) ?? defaults.Cpus, app.Number("mem") ?? defaults.Mem);
        var limits = app.Object("resourceLimits");
        var task = new TaskTemplate
        {
            Cmd = cmd,
            Args = args,
            Env = ReadEnvironment(app, app, "env", allowsTemplates: true),
            Templates = TemplateFields.Read(app),
            Secrets = SecretAliases.Read(app),
            Labels = ReadLabels(app).RemoveAll(label => label.Key == HiddenFieldsLabel.Name),
            User = app.NonEmptyText("user"),
            Role = role,
            AcceptedResourceRoles = accepted,
            Cpus = cpus,
            Mem = mem,
            Disk = app.Number("disk") ?? 0,
            Gpus = app.Integer("gpus") ?? 0,
            Limits = [.. ReadLimit(limits, "cpus", cpus), .. ReadLimit(limits, "mem", mem)],
            Fetch = ReadFetch(app),
            Container = container,
            Ports = PortReader.Read(app, NetworkReader.Read(app).Mode, hasDefault: isService),
            Constraints = [.. app.Items("constraints").Select(c => ReadConstraint(app, c.Node, c.Name)).OfType<PlacementConstraint>()],
            KillGracePeriodSeconds = app.Number("taskKillGracePeriodSeconds"),
        };
        return TaskFields.Read(new(app, id, isService ? DefinitionKinds.App : DefinitionKinds.Job), task);
    }

    public static ImmutableArray<Label> ReadLabels(JsonFields owner) => [.. owner.Map("labels").Select(l => new Label(l.Key, l.Value))];

    public static (string Role, ImmutableArray<string> Accepted) ReadRoles(JsonFields app, JsonFields owner)
    {
        // Marathon's role was a flag, so definitions often name it only among the accepted ones.
        var accepted = owner.Texts("acceptedResourceRoles");
        var role = app.NonEmptyText("role") ?? accepted.FirstOrDefault(one => one != "*") ?? "*";
        owner.Check(accepted.All(one => one == "*" || one == role), "acceptedResourceRoles", $"may have only '*' and the role '{role}'");
        return (role, accepted);
    }

    public static ImmutableArray<EnvironmentVariable> ReadEnvironment(
        JsonFields app, JsonFields owner, string field, bool allowsTemplates = false)
    {
        var env = owner.Object(field);
        foreach (var name in env.Names)
        {
            env.Check(!name.Contains('='), name, "must not have '=' in its name");
            env.Check(allowsTemplates || !TemplateFields.IsTemplate(env, name), name, "is a template, which only an app or a job can have");
        }

        return
        [
            .. owner.Map(field, allowsObjects: true).Where(one => !TemplateFields.IsTemplate(env, one.Key))
                .Select(one => env.Node(one.Key) is JsonObject
                ? new(one.Key, "") { Type = EnvironmentVariableType.Secret, Secret = SecretAliases.ReadUse(app, env.Object(one.Key)) }
                : new EnvironmentVariable(one.Key, one.Value)),
        ];
    }

    public static TaskLimit[] ReadLimit(JsonFields limits, string name, double request) =>
        (limits.IsWord(name, "unlimited") ? double.PositiveInfinity : limits.Number(name, min: request)) is { } limit
            ? [new TaskLimit(name, new TaskLimitValue(limit))]
            : [];

    public static CommandUri ReadUri(JsonFields one) => new()
    {
        Value = one.RequiredText("uri"),
        Extract = one.Bool("extract") ?? true,
        Executable = one.Bool("executable") is true ? true : null,
        Cache = one.Bool("cache") is true ? true : null,
        OutputFile = one.NonEmptyText("destPath") ?? one.NonEmptyText("outputFile"),
    };

    private static ImmutableArray<CommandUri> ReadFetch(JsonFields app)
    {
        var uris = app.Texts("uris");
        app.Check(!uris.Any(string.IsNullOrWhiteSpace), "uris", "must not have an empty entry");
        var fetch = app.Objects("fetch").Select(ReadUri).ToImmutableArray();
        app.Check(uris.IsEmpty || fetch.IsEmpty || uris.SequenceEqual(fetch.Select(f => f.Value)), "uris", "differs from fetch: give one");
        return fetch.IsEmpty ? [.. uris.Select(uri => new CommandUri { Value = uri })] : fetch;
    }

    public static PlacementConstraint? ReadConstraint(JsonFields app, JsonNode? node, string name)
    {
        if (node is not JsonArray { Count: 2 or 3 } parts || parts[0]?.ToString() is not { Length: > 0 } field
            || parts.Any(part => part?.GetValueKind() is not (JsonValueKind.String or JsonValueKind.Number)))
        {
            app.Error(name, "must be [field, operator] or [field, operator, value], such as [\"hostname\", \"UNIQUE\"]");
            return null;
        }

        if (!Operators.TryGetValue(parts[1]!.ToString(), out var kind))
        {
            app.Error(name, $"has the operator '{parts[1]}', but needs one of {string.Join(", ", Operators.Keys)}");
            return null;
        }

        var value = parts.ElementAtOrDefault(2)?.ToString() is { Length: > 0 } text ? text : null;
        var isCount = int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0;
        var error = (kind, value) switch
        {
            (ConstraintOperator.Unique, not null) => "takes no value",
            (ConstraintOperator.MaxPer, _) or (ConstraintOperator.GroupBy, not null) when !isCount => "needs a whole number of at least 1",
            (ConstraintOperator.Is or ConstraintOperator.Like or ConstraintOperator.Unlike, null) => "needs a value",
            (ConstraintOperator.Like or ConstraintOperator.Unlike, { } pattern) => ValidatePattern(pattern),
            _ => null,
        };
        app.Check(error is null, name, $"{parts[1]} {error}");
        return new PlacementConstraint { Field = field, Operator = kind, Value = value };
    }

    private static string? ValidatePattern(string pattern)
    {
        try
        {
            _ = new Regex(pattern);
            return null;
        }
        catch (ArgumentException e)
        {
            return $"needs a regular expression: {e.Message}";
        }
    }
}
