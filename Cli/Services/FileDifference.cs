using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Api;

namespace MesosOrleans.Cli.Services;

/// <summary>Shows in a plan how one of a definition's files changes.</summary>
internal static class FileDifference
{
    private const int MaxLines = 20;

    public static IEnumerable<string> Lines(FieldDifference field)
    {
        if (field.Path.EndsWith(')'))
        {
            return [$"  {(field.From is null ? '+' : '-')} {field.Path}"];
        }

        var heading = $"  ~ {field.Path}";
        if (field.Path.EndsWith("/base64", StringComparison.Ordinal))
        {
            return [heading];
        }

        var old = LinesOf(field.From);
        var next = LinesOf(field.To);
        var same = old.Zip(next).TakeWhile(pair => pair.First == pair.Second).Count();
        var sameAtEnd = old.Skip(same).Reverse().Zip(next.Skip(same).Reverse()).TakeWhile(pair => pair.First == pair.Second).Count();
        return [$"{heading}, from line {same + 1}:", .. Marked('-', old[same..^sameAtEnd]), .. Marked('+', next[same..^sameAtEnd])];
    }

    private static string[] LinesOf(JsonNode? value) => value?.GetValueKind() switch
    {
        null => [],
        JsonValueKind.String => value.ToString().Split('\n'),
        _ => [value.ToJsonString()],
    };

    private static IEnumerable<string> Marked(char sign, string[] lines)
    {
        var shown = lines.Take(MaxLines).Select(line => $"    {sign} {line.Replace("\t", "    ", StringComparison.Ordinal)}");
        return lines.Length <= MaxLines ? shown : shown.Append($"    {sign} and {lines.Length - MaxLines} more lines");
    }
}
