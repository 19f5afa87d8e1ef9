using System.Collections.Immutable;
using System.Text.Json;

namespace MesosOrleans.Flags;

/// <summary>Environment variables as a JSON object. Messages show no value, because it may be a secret.</summary>
internal static class VariablesText
{
    private const string Expected = """a JSON object of strings, for example {"PATH": "/bin:/usr/bin"}, or file://PATH""";

    public static FlagKind<ImmutableSortedDictionary<string, string>> Kind { get; } = new("JSON", Expected, Parse);

    private static ImmutableSortedDictionary<string, string> Parse(string text)
    {
        try
        {
            using var document = CommentedText.ParseJson(text);
            return document.RootElement.EnumerateObject().ToImmutableSortedDictionary(NameOf, ValueOf, StringComparer.Ordinal);
        }
        catch (Exception problem) when (problem is JsonException or InvalidOperationException)
        {
            throw new RedactedFormatException($"expected {Expected}");
        }
    }

    private static string NameOf(JsonProperty variable) => variable.Name.Length > 0 && !variable.Name.AsSpan().ContainsAny('=', '\0')
        ? variable.Name
        : throw new RedactedFormatException("a variable's name must not be empty, or contain '=' or NUL");

    private static string ValueOf(JsonProperty variable) =>
        variable.Value.ValueKind == JsonValueKind.String && variable.Value.GetString() is { } value && !value.AsSpan().Contains('\0')
            ? value
            : throw new RedactedFormatException($"the value of {variable.Name} must be a string in quotes, without NUL");
}
