using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>The names that the templates of a task may have. The agent's own environment is not among them.</summary>
internal sealed class TemplateScope(TaskTemplate task, bool isService)
{
    private static readonly string[] OfAll = ["HOST", "LIBPROCESS_IP", "MESOS_SANDBOX", "MESOS_TASK_ID"];
    private static readonly string[] OfJobs = ["MESOS_JOB_ID", "MESOS_JOB_RUN_ID", "MESOS_JOB_ATTEMPT", "MESOS_JOB_PLANNED_AT"];

    private readonly HashSet<string> _variables =
    [
        .. OfAll,
        .. task.Env.Select(variable => variable.Name),
        .. TaskBuilder.PortVariableNames(task),
        .. RelativeUses.Prefixes(task).SelectMany(prefix => new[] { prefix.Key + "_HOST", prefix.Key + "_PORT" }),
        .. isService ? ServiceTaskBuilder.VariableNames(task) : OfJobs,
    ];

    /// <summary>The names in all templates of a valid task.</summary>
    public static IEnumerable<string> NamesIn(TaskTemplate task)
    {
        var ofFiles = task.Files.Where(file => file.Kind == TaskFileKind.Template).Select(file => file.Content);
        var texts = task.Templates.Select(template => template.Value!).Concat(ofFiles);
        return texts.SelectMany(text => new TextTemplate(text).Names).Distinct();
    }

    /// <summary>The aliases that the templates refer to, with their secrets.</summary>
    public static IEnumerable<Label> SecretsIn(TaskTemplate task)
    {
        var aliases = NamesIn(task).Select(TextTemplate.AliasIn).ToHashSet();
        return task.Secrets.Where(secret => aliases.Contains(secret.Key));
    }

    /// <summary>Checks names such as DB_PORT_ADMIN, which depend on the service that the task uses.</summary>
    public static string? FindMissingPort(TaskTemplate task, Func<string, IReadOnlyList<string>?> portsOf)
    {
        if (task.Templates.IsEmpty && task.Files.IsEmpty) return null;

        var names = NamesIn(task).Where(new TemplateScope(task, isService: true).IsNamedPort);
        return names.FirstOrDefault(name => !RelativeUses.Prefixes(task).Any(prefix => Gives(prefix, name)));

        bool Gives(Label prefix, string name) => portsOf(prefix.Value!) is not { } ports
            || RouteLabels.NamedPorts(ports).Any(port => name == $"{prefix.Key}_PORT_{RouteLabels.VariablePart(port)}");
    }

    /// <summary>Returns what is wrong with a name, or null.</summary>
    public string? Validate(string name, bool isVariable)
    {
        if (TextTemplate.AliasIn(name) is { } alias)
        {
            return task.Secrets.Any(secret => secret.Key == alias) ? null : $"names the alias '{alias}', which 'secrets' does not declare";
        }

        if (IsTemplate(name))
        {
            return isVariable ? $"names {name}, which is a template too: repeat its text here" : null;
        }

        if (_variables.Contains(name) || IsNamedPort(name))
        {
            return null;
        }

        var meant = _variables.FirstOrDefault(known => known.Equals(name, StringComparison.OrdinalIgnoreCase));
        return $"names {name}, which the task does not have: "
            + (meant is null ? "set it in env, name its service in uses, or write secret.ALIAS" : $"did you mean {meant}?");
    }

    private bool IsTemplate(string name) => task.Templates.Any(template => template.Key == name);

    private bool IsNamedPort(string name) => !_variables.Contains(name) && !IsTemplate(name)
        && RelativeUses.Prefixes(task).Any(prefix => name.StartsWith(prefix.Key + "_PORT_", StringComparison.Ordinal));
}
