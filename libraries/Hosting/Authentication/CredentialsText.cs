using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Flags;

namespace MesosOrleans.Authentication;

/// <summary>
/// The text of a credentials file in either of Mesos's forms (rule 19.8): a line <c>principal secret</c> each, split at spaces
/// and tabs, with the comments of <see cref="CommentedText"/>; or the JSON
/// <c>{"credentials": [{"principal": "p", "secret": "s"}]}</c>, of which an agent's file may hold one alone. What is wrong is told by its line or number: the text itself may be a secret.
/// </summary>
public static class CredentialsText
{
    /// <summary>No sound file is longer, in characters.</summary>
    public const int LengthMax = 4 << 20;

    private const string Expected = "expected 'principal secret' on each line, or {\"credentials\": [{\"principal\": \"...\", \"secret\": \"...\"}]}";

    /// <summary>All of them; at least one, each principal once.</summary>
    /// <exception cref="FormatException">The text is not such; the message says where.</exception>
    public static ImmutableArray<Credential> Parse(string text) => Parse(text, mayBeEmpty: false);

    internal static ImmutableArray<Credential> Parse(string text, bool mayBeEmpty)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length > LengthMax)
        {
            throw new FormatException($"the text has more than {LengthMax} characters; {Expected}");
        }

        if (text.Contains('\0', StringComparison.Ordinal))
        {
            throw new FormatException("the text has NUL characters; save the file as UTF-8");
        }

        var isJson = CommentedText.Lines(text).FirstOrDefault().Text is ['{', ..] or ['/', '*', ..];
        var found = isJson ? FromJson(text) : FromLines(text);
        if (found.IsEmpty && !mayBeEmpty)
        {
            throw new FormatException($"there is no credential in it; {Expected}");
        }

        var principals = new HashSet<string>(StringComparer.Ordinal);
        var twice = found.FirstOrDefault(credential => !principals.Add(credential.Principal));
        return twice is null
            ? found
            : throw new FormatException($"principal '{twice.Principal}' appears twice; give each principal one secret");
    }

    /// <summary>The one that an agent's or a framework's file holds.</summary>
    /// <exception cref="FormatException">There is not exactly one.</exception>
    public static Credential ParseOne(string text) => Parse(text) is [var only]
        ? only
        : throw new FormatException("there are several credentials in it; expected exactly one: 'principal secret'");

    private static ImmutableArray<Credential> FromLines(string text)
    {
        var found = ImmutableArray.CreateBuilder<Credential>();
        foreach (var (number, line) in CommentedText.Lines(text))
        {
            // A generated secret may begin with a comment mark, so in the secret's place only a lone mark begins a comment.
            var fields = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
                .TakeWhile((word, index) => index == 1 ? word is not ("#" or ";" or "//") : !CommentedText.IsComment(word));
            switch (fields.ToArray())
            {
                case [var principal, var secret]:
                    found.Add(new Credential(principal, secret));
                    break;
                case var words:
                    throw new FormatException($"line {number} has {words.Length} words; {Expected}");
            }
        }

        return found.ToImmutable();
    }

    private static ImmutableArray<Credential> FromJson(string text)
    {
        try
        {
            using var document = CommentedText.ParseJson(text);
            return document.RootElement is { ValueKind: JsonValueKind.Object } root && root.TryGetProperty("credentials", out var list)
                ? [.. Items(list).Select((item, index) => One(item, $"credential {index + 1}"))]
                : [One(document.RootElement, "the credential")];
        }
        catch (JsonException e)
        {
            // Its own message may quote the text.
            var where = e.LineNumber is { } line ? $"is malformed at line {line + 1}" : "has a name twice in one object";
            throw new FormatException($"the JSON {where}; {Expected}");
        }
        catch (InvalidOperationException)
        {
            throw new FormatException($"the JSON has an unpaired surrogate escape; {Expected}");
        }
    }

    private static JsonElement.ArrayEnumerator Items(JsonElement list) => list.ValueKind == JsonValueKind.Array
        ? list.EnumerateArray()
        : throw new FormatException($"'credentials' must be a list; {Expected}");

    private static Credential One(JsonElement item, string which) =>
        item.ValueKind == JsonValueKind.Object && Text(item, "principal") is { Length: > 0 } principal && Text(item, "secret") is { Length: > 0 } secret
            ? new Credential(principal, secret)
            : throw new FormatException($"{which} needs a principal and a secret, both non-empty strings; {Expected}");

    private static string? Text(JsonElement item, string name) =>
        item.TryGetProperty(name, out var value) && value.ValueKind == JsonValueKind.String ? value.GetString() : null;
}
