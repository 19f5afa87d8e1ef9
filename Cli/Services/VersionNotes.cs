using System.Text.Json.Nodes;
using MesosOrleans.Api;

namespace MesosOrleans.Cli.Services;

/// <summary>Tells a service's versions apart, for a person who must choose one.</summary>
internal static class VersionNotes
{
    /// <param name="versions">The definitions as JSON, newest first.</param>
    /// <param name="history">The deployments that are kept.</param>
    public static string[] Of(IReadOnlyList<JsonObject> versions, IReadOnlyList<DeploymentAnswer> history) =>
    [
        .. versions.Select((version, index) =>
        {
            var time = DateTimeOffset.Parse((string)version["version"]!, System.Globalization.CultureInfo.InvariantCulture);
            var state = history.FirstOrDefault(one => one.Version == time && one.State is "failed" or "cancelled")?.State;
            var change = versions.ElementAtOrDefault(index + 1) is { } former ? Change(former, version) : null;
            return DefinitionText.Join("; ", index == 0 ? "current" : null, state, change) ?? "-";
        }),
    ];

    private static string Change(JsonObject former, JsonObject next)
    {
        var names = former.Concat(next).Select(field => field.Key).Except(["version", "versionInfo"]);
        var changed = names.Where(name => !JsonNode.DeepEquals(former[name], next[name])).ToList();
        return changed is [] ? "restarted" : $"new {string.Join(", ", changed)}";
    }
}
