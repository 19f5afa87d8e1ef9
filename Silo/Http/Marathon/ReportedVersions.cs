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
    /// <summary>The version that the app was read from, with the present live settings, or else the stored one.</summary>
    public static async Task<ServiceDefinition> OfApp(MarathonRequest request, JsonObject app, ServiceDefinition stored)
    {
        var reported = app["versionInfo"] is null ? null : MarathonJson.ParseTime(app["version"]?.ToString());
        if (reported is null || reported == stored.Version) return stored;

        var versions = await new SchedulerClient(request).Versions(stored.Id);
        return versions.Find(version => version.Version == reported && !version.IsPod)?.WithLiveSettingsOf(stored) ?? stored;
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

    private static IEnumerable<JsonObject> AppsBelow(JsonNode? group) =>
        ItemsOf(group, "apps").Concat(ItemsOf(group, "groups").SelectMany(AppsBelow));

    private static IEnumerable<JsonObject> ItemsOf(JsonNode? group, string list) =>
        ((group as JsonObject)?[list] as JsonArray ?? []).OfType<JsonObject>();
}
