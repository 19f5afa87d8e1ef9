using System.Globalization;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Gives a copy the IDs, name and variables that Marathon would.</summary>
internal static class ServiceTaskBuilder
{
    /// <summary>Names the copy's version and configuration in milliseconds, for a scheduler that was restored.</summary>
    public const string VersionLabel = "mesos_service_version";

    private const int LabelMax = 512;

    /// <summary>One task, or the task group of a pod.</summary>
    public static List<TaskInfo> Build(ServiceDefinition service, ServiceTask copy, Placement placement, string defaultUser) =>
        service.IsPod ? new PodTaskBuilder(service, copy, placement, defaultUser).Build()
        :
        [
            BuildShared(service, copy, placement, defaultUser) with
            {
                HealthCheck = HealthRules.AgentCheck(service, copy),
                Check = HealthRules.GeneralCheck(service, copy, service.Check),
            },
        ];

    public static TaskInfo BuildShared(ServiceDefinition service, ServiceTask copy, Placement placement, string defaultUser)
    {
        var name = string.Join('.', Enumerable.Reverse(service.Id[1..].Split('/')));
        EnvironmentVariable[] variables = [new("MESOS_COPY_INDEX", $"{copy.Index}"), .. Variables(service)];
        var task = TaskBuilder.Build(service.Task, placement, new(copy.Id), name, defaultUser, variables);
        Label version = new(VersionLabel, $"{service.Version.ToUnixTimeMilliseconds()}/{service.ConfigVersion.ToUnixTimeMilliseconds()}");
        return task with
        {
            Labels = RoutedTasks.Labels(DrainPolicy.TaskLabels(service), service.Task, service.Publish).Add(version),
        };
    }

    public static List<EnvironmentVariable> Variables(ServiceDefinition service)
    {
        var task = service.Task;
        var labels = task.Labels.Where(label => label.Key.Length < LabelMax && !(label.Value?.Length >= LabelMax))
            .Select(label => (Name: TaskBuilder.VariableName(label.Key), Value: label.Value ?? "")).ToList();
        (string Name, string? Value)[] all =
        [
            ("ID", service.Id),
            ("VERSION", service.Version.UtcDateTime.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)),
            ("DOCKER_IMAGE", TaskBuilder.ImageOf(task)),
            ("RESOURCE_CPUS", Number(task.Cpus)), ("RESOURCE_MEM", Number(task.Mem)), ("RESOURCE_DISK", Number(task.Disk)),
            ("RESOURCE_GPUS", $"{task.Gpus}"),
            ("LABELS", string.Join(' ', labels.Select(label => label.Name))),
            .. labels.Select(label => ("LABEL_" + label.Name, (string?)label.Value)),
        ];
        return [.. all.Where(one => one.Value is not null).Select(one => new EnvironmentVariable("MARATHON_APP_" + one.Name, one.Value!))];
    }

    public static IEnumerable<string> VariableNames(TaskTemplate task) =>
        Variables(new() { Id = "", Task = task }).Select(variable => variable.Name).Append("MESOS_COPY_INDEX");

    public static string Number(double value) => value.ToString("0.0##", CultureInfo.InvariantCulture);
}
