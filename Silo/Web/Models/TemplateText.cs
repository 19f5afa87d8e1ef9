using System.Text.Json;
using MesosOrleans.Protocol;
using MesosOrleans.Services;

namespace MesosOrleans.Pages;

/// <summary>What a service or job runs, as text. The environment's values are left out, because they often hold secrets.</summary>
public sealed class TemplateText
{
    private readonly TaskTemplate _task;

    internal TemplateText(TaskTemplate task) => _task = task;

    public string Command => _task.Cmd ?? CommandText.Join(_task.Args);

    public string? Image => ImageOf(_task.Container);

    public string Line => _task.Pod is { } pod
        ? $"pod of {string.Join(", ", pod.Containers.Select(one => one.Name))}"
        : $"{Image} {Command}".Trim();

    public IEnumerable<(string Name, TemplateText Task)> Containers => (_task.Pod?.Containers ?? []).Select(one =>
        (one.Role == PodRole.Main ? one.Name : $"{one.Name} ({PodLabels.Word(one.Role)})", new TemplateText(one.Task)));

    public string? User => _task.User;

    public string Resources => ResourceText.Line(Values.Resources.Of(
    [
        .. new (string Name, double Amount)[] { ("cpus", _task.Cpus), ("mem", _task.Mem), ("disk", _task.Disk), ("gpus", _task.Gpus) }
            .Where(one => one.Amount > 0).Select(one => Values.Resource.Scalar(one.Name, (long)Math.Round(one.Amount * 1000))),
    ]));

    public string Identity => $"role {_task.Role}" + (_task.User is null ? "" : $" · user {_task.User}");

    public IEnumerable<string> Labels => _task.Labels.Select(Of);

    public IEnumerable<string> Variables => _task.Env.Select(variable => variable.Name)
        .Union(_task.Templates.Select(template => template.Key))
        .Union(Containers.SelectMany(one => one.Task.Variables));

    public IEnumerable<string> Files => _task.Files.Where(file => file.Kind != TaskFileKind.Directory).Select(file => file.Path);

    public IEnumerable<string> Mounts => _task.Mounts.Select(mount => $"{mount.Volume} at {mount.Path}");

    public IEnumerable<string> Uses => _task.Uses.Select(id => id[1..]);

    public IEnumerable<string> Secrets => _task.Secrets.Select(one => one.Value!).Distinct();

    public IEnumerable<string> Constraints => _task.Constraints.Select(one =>
        $"{one.Field}:{JsonNamingPolicy.SnakeCaseUpper.ConvertName(one.Operator.ToString())}{(one.Value is null ? "" : ":")}{one.Value}");

    public string SearchText => $"{Line} {string.Join(' ', Labels)}";

    internal static string Of(Label label) => label.Value is null ? label.Key : $"{label.Key}={label.Value}";

    internal static string? ImageOf(ContainerInfo? container) => container?.Docker?.Image ?? container?.Mesos?.Image?.Docker?.Name;
}
