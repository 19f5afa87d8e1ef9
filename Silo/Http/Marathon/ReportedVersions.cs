using System.Text.Json.Nodes;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;

namespace MesosOrleans.Silo.Http.Marathon;

/// <summary>
/// Finds the earlier versions that a request's apps were read from. The fields that such an answer lacks are that version's, because the
/// present ones may not fit its command.
/// </summary>
internal static class ReportedVersions
{
    /// <summary>The version that the app was read from, or else the stored one.</summary>
    /// <exception cref="MarathonException">The app would delete fields that were added since, and that its sender has not seen.</exception>
    public static async Task<ServiceDefinition> OfApp(MarathonRequest request, JsonObject app, ServiceDefinition stored)
    {
        var reported = app["versionInfo"] is null ? null : MarathonJson.ParseTime(app["version"]?.ToString());
        if (reported is null || reported == stored.Version) return stored;

        var versions = await new SchedulerClient(request).Versions(stored.Id);
        if (versions.Find(version => version.Version == reported && !version.IsPod) is not { } earlier) return stored;

        if (!AppUpdate.IsFullReport(new(app, "", new()))) RefuseToDelete(app, earlier, stored);
        return earlier;
    }

    /// <summary>The same for all stored apps of a group document, by ID. An answer has absolute IDs.</summary>
    public static async Task<Dictionary<string, ServiceDefinition>> OfGroup(MarathonRequest request, JsonNode? group, GroupTree tree)
    {
        var stored = tree.View.Services.ToDictionary(service => service.Definition.Id, service => service.Definition);
        Dictionary<string, ServiceDefinition> found = [];
        foreach (var app in AppsBelow(group))
        {
            if (stored.TryGetValue($"{app["id"]}", out var service)) found[service.Id] = await OfApp(request, app, service);
        }

        return found;
    }

    private static void RefuseToDelete(JsonObject app, ServiceDefinition earlier, ServiceDefinition stored)
    {
        var seen = ServiceFields.WriteChosen(earlier);
        var unseen = ServiceFields.WriteChosen(stored).Select(field => field.Key)
            .Where(name => !seen.ContainsKey(name) && !app.ContainsKey(name) && !ServiceFields.IsLive(name));
        if (string.Join(", ", unseen) is not { Length: > 0 } names) return;

        throw MarathonException.Of(
            ServiceRefusal.Stale,
            $"{stored.Id} has got {names} since this answer was read: GET the app again and change that, or send only 'version' to go back");
    }

    private static IEnumerable<JsonObject> AppsBelow(JsonNode? group) =>
        ItemsOf(group, "apps").Concat(ItemsOf(group, "groups").SelectMany(AppsBelow));

    private static IEnumerable<JsonObject> ItemsOf(JsonNode? group, string list) =>
        ((group as JsonObject)?[list] as JsonArray ?? []).OfType<JsonObject>();
}
