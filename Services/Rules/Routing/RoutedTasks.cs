using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;

namespace MesosOrleans.Services;

/// <summary>A task carries what it uses and publishes, so its routes outlast the restore of an older backup.</summary>
internal static class RoutedTasks
{
    public static ImmutableArray<Label> Labels(ImmutableArray<Label> own, TaskTemplate task, ImmutableArray<Publication> publish)
    {
        var labels = own.RemoveAll(RouteLabels.IsOne);
        if (!task.Uses.IsEmpty) labels = labels.Add(new(RouteLabels.Uses, string.Join(',', task.Uses)));
        return publish.IsEmpty ? labels : labels.Add(new(RouteLabels.Publishes, JsonSerializer.Serialize(publish)));
    }

    public static ImmutableArray<Publication> PublicationsOf(TaskSummary task)
    {
        try
        {
            var text = task.Labels.LastOrDefault(label => label.Key == RouteLabels.Publishes)?.Value;
            return text is null ? [] : JsonSerializer.Deserialize<ImmutableArray<Publication>>(text);
        }
        catch (JsonException)
        {
            // An earlier release let users set a label of this name.
            return [];
        }
    }
}
