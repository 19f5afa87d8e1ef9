using MesosOrleans.Api;
using static MesosOrleans.Cli.Services.DefinitionText;

namespace MesosOrleans.Cli.Services;

/// <summary>Formats what only pods have.</summary>
internal static class PodText
{
    /// <summary>Fills in an app's fields from a pod's, which has other names for them.</summary>
    public static T AsApp<T>(T answer)
        where T : DefinitionAnswer
    {
        if (answer.Containers is not { } containers) return answer;

        var parts = containers.Select(one => one.Resources).Append(answer.ExecutorResources).OfType<ResourcesAnswer>().ToList();
        return (T)((DefinitionAnswer)answer with
        {
            Instances = answer.Scaling?.Instances,
            Cpus = parts.Sum(one => one.Cpus),
            Mem = parts.Sum(one => one.Mem),
            Disk = parts.Sum(one => one.Disk),
            Gpus = parts.Sum(one => one.Gpus),
            Constraints =
            [
                .. from one in answer.Scheduling?.Placement.Constraints ?? []
                   select new[] { one.FieldName, one.Operator, one.Value }.OfType<string>().ToArray(),
            ],
        });
    }

    public static IEnumerable<(string, string?)> Containers(DefinitionAnswer pod) =>
        from one in pod.Containers ?? []
        let name = one.Lifecycle?.Role is { } role ? $"{one.Name} ({role})" : one.Name
        let command = Command(new DefinitionAnswer { Cmd = one.Exec?.Command.Shell, Args = one.Exec?.Command.Argv })
        select ("container", Join(": ", name, Join(" ", one.Image?.Id, command)));

    public static string? Images(DefinitionAnswer pod) => Join(",", (pod.Containers ?? []).Select(one => one.Image?.Id));

    public static string? Names(DefinitionAnswer pod) =>
        pod.Containers is { } all ? $"pod of {Join(", ", all.Select(one => one.Name))}" : null;

    /// <summary>The state of each container of a copy, as in <c>setup:finished,web:running</c>.</summary>
    public static string States(TaskAnswer copy) =>
        Cell(Join(",", (copy.Containers ?? []).Select(one => $"{one.Name}:{one.State["TASK_".Length..].ToLowerInvariant()}")));
}
