using System.Text.Json;
using System.Text.RegularExpressions;

namespace MesosOrleans.Http;

/// <summary>A Mesos agent serves a sandbox under its real directory, which its state names.</summary>
internal static partial class MesosAgentPaths
{
    /// <summary>Replaces the virtual path of a sandbox in a request. Returns the request unchanged if the state lacks it.</summary>
    public static string Translate(string question, string state)
    {
        if (question.Split("path=", 2) is not [var head, var rest])
        {
            return question;
        }

        var escaped = rest.Split('&')[0];
        var match = LatestRun().Match(Uri.UnescapeDataString(escaped));
        try
        {
            using var document = JsonDocument.Parse(state);
            var directories =
                from framework in Named(document.RootElement, "frameworks", match.Groups["framework"].Value)
                from executor in Named(framework, "executors", match.Groups["executor"].Value)
                select executor.GetProperty("directory").GetString();
            return directories.LastOrDefault() is { } directory
                ? $"{head}path={Uri.EscapeDataString(directory + match.Groups["file"].Value)}{rest[escaped.Length..]}"
                : question;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException or KeyNotFoundException)
        {
            return question;
        }
    }

    /// <summary>Oldest first.</summary>
    private static IEnumerable<JsonElement> Named(JsonElement parent, string list, string id) =>
        parent.GetProperty($"completed_{list}").EnumerateArray().Concat(parent.GetProperty(list).EnumerateArray())
            .Where(item => item.GetProperty("id").ValueEquals(Uri.UnescapeDataString(id)));

    [GeneratedRegex("^/slaves/[^/]+/frameworks/(?<framework>[^/]+)/executors/(?<executor>[^/]+)/runs/latest(?<file>/.*)?$")]
    private static partial Regex LatestRun();
}
