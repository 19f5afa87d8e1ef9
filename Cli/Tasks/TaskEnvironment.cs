using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Tasks;

/// <summary>The variables of a task as people give them: a JSON object of texts. Pure.</summary>
internal static class TaskEnvironment
{
    private const string Expected = "expected a JSON object of strings, for example {\"LANG\":\"C\"}, or NAME=VALUE";

    /// <exception cref="FormatException">The text is something else.</exception>
    public static ImmutableArray<EnvironmentVariable> Parse(string text) =>
    [
        .. text.Split('\0').SelectMany(one =>
            one.Split('=', 2) is [[_, ..] name, var value] && name.All(c => char.IsAsciiLetterOrDigit(c) || c is '_' or '.' or '-')
                ? [new(name, value)]
                : ParseJson(one)),
    ];

    private static ImmutableArray<EnvironmentVariable> ParseJson(string json)
    {
        try
        {
            using var document = JsonDocument.Parse(
                json, new JsonDocumentOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true });
            if (document.RootElement.ValueKind != JsonValueKind.Object)
            {
                throw new FormatException($"'{json}' is no JSON object: {Expected}");
            }

            return [.. document.RootElement.EnumerateObject().Select(Variable)];
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            throw new FormatException($"'{json}' is not JSON{(json.Contains('{') ? $" ({problem.Message})" : "")}: {Expected}", problem);
        }
    }

    private static EnvironmentVariable Variable(JsonProperty property)
    {
        var isName = property.Name.Length > 0 && !property.Name.AsSpan().ContainsAny('=', '\0');
        return isName && property.Value.ValueKind == JsonValueKind.String && !property.Value.GetString()!.Contains('\0', StringComparison.Ordinal)
            ? new EnvironmentVariable(property.Name, property.Value.GetString()!)
            : throw new FormatException($"'{property.Name}' needs a valid name and a string value: {Expected}");
    }
}
