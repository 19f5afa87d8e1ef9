using System.Buffers;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Unicode;
using MesosOrleans.Flags;
using MesosOrleans.Services;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Services;

/// <summary>A file of definitions in YAML or JSON. It remembers each field's line, because the silos report errors by path.</summary>
internal sealed class DefinitionFile
{
    /// <summary>Deeper than any definition, and within what a JSON parser accepts by default.</summary>
    public const int MaxDepth = 48;

    /// <summary>These hold for the file, and again after its aliases are expanded. A silo stores no more in one change.</summary>
    public const int MaxBytes = 16 << 20, MaxValues = 500_000;

    private readonly string _name;
    private readonly Dictionary<JsonNode, int> _lines = new(ReferenceEqualityComparer.Instance);

    /// <exception cref="CliException">The content is malformed. The message names the line.</exception>
    public DefinitionFile(string name, ReadOnlySpan<byte> content)
    {
        _name = name;
        if (content.Length > MaxBytes) throw TooLarge(1);
        var text = Decode(content).Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
        var isJson = Path.GetExtension(name) is not (".yaml" or ".yml") && text.AsSpan().TrimStart() is ['{' or '[' or '/', ..]
            && (Path.GetExtension(name) == ".json" || text.AsSpan().TrimStart("{[ \t\n") is not [>= 'a' and <= 'z', ..]);
        var root = isJson ? ReadJson(Encoding.UTF8.GetBytes(text)) : new YamlToJson(text, this).Read();
        Root = root is JsonObject or JsonArray { Count: > 0 } ? root
            : throw new CliException($"{name} holds no definition: expected fields such as 'id: web' and 'cmd: ...'", ExitCodes.BadUsage);
        if (DefinitionLimits.Check(Root) is var (path, error))
        {
            throw new CliException($"{Locate(path)}: {path}: {error}", ExitCodes.BadUsage);
        }
    }

    /// <summary>An object, or an array for a list or several YAML documents.</summary>
    public JsonNode Root { get; }

    /// <param name="path">A file, or <c>-</c> for standard input.</param>
    public static DefinitionFile Read(string path)
    {
        try
        {
            using var input = path == "-" ? Console.OpenStandardInput() : File.OpenRead(path);
            using var content = new MemoryStream();
            for (var chunk = new byte[1 << 16]; content.Length <= MaxBytes && input.Read(chunk) is > 0 and var count;)
            {
                content.Write(chunk, 0, count);
            }

            return new DefinitionFile(path == "-" ? "standard input" : path, content.ToArray());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = Directory.Exists(path) ? "it is a directory" : File.Exists(path) ? e.Message : "there is no such file";
            throw new CliException($"cannot read '{path}': {reason}; give a YAML or JSON file, or use --name", ExitCodes.BadUsage);
        }
    }

    /// <summary>FILE:LINE of a path such as <c>/apps(1)/cpus</c>. A missing field has the line of the object that lacks it.</summary>
    public string Locate(string path)
    {
        var node = Root;
        foreach (var step in path.Split(['/', '(', ')'], StringSplitOptions.RemoveEmptyEntries))
        {
            var child = node is JsonArray items && int.TryParse(step, out var index) ? items.ElementAtOrDefault(index)
                : (node as JsonObject)?[step];
            if (child is null || !_lines.ContainsKey(child))
            {
                break;
            }

            node = child;
        }

        return $"{_name}:{_lines.GetValueOrDefault(node, 1)}";
    }

    public JsonNode? Mark(JsonNode? node, long line)
    {
        if (node is not null)
        {
            _lines[node] = _lines.Count < MaxValues ? (int)line : throw TooLarge(line);
        }

        return node;
    }

    public void AddField(JsonObject fields, string name, JsonNode? value, long line)
    {
        if (!fields.TryAdd(name, Mark(value, line)))
        {
            throw Error(line, $"'{name}' is given twice: remove one");
        }
    }

    public CliException Error(long line, string message) => new($"{_name}:{line}: {message}", ExitCodes.BadUsage);

    public CliException TooLarge(long line) => Error(line, "the definition is too deep or too large: with its aliases expanded, "
        + $"it may have {MaxDepth} levels, {MaxValues} values and {MaxBytes >> 20} MiB");

    private string Decode(ReadOnlySpan<byte> content)
    {
        const string Invalid = "this is not valid Unicode text: save the file as UTF-8";
        try
        {
            content = SavedText.ToUtf8(content);
        }
        catch (DecoderFallbackException)
        {
            throw Error(1, Invalid);
        }

        var text = new char[content.Length];
        return Utf8.ToUtf16(content, text, out var read, out var written, replaceInvalidSequences: false) == OperationStatus.Done
            ? new string(text, 0, written)
            : throw Error(content[..read].Count((byte)'\n') + 1, Invalid);
    }

    private JsonNode? ReadJson(byte[] json)
    {
        var (line, counted) = (1, 0);
        try
        {
            var reader = new Utf8JsonReader(json,
                new JsonReaderOptions { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true, MaxDepth = MaxDepth });
            Advance(ref reader);
            var root = Value(ref reader);
            reader.Read(); // This throws if anything follows.
            return root;
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw Error((e as JsonException)?.LineNumber + 1 ?? line, $"invalid JSON: {e.Message.Split(" LineNumber:")[0]}");
        }

        JsonTokenType Advance(ref Utf8JsonReader reader)
        {
            reader.Read();
            line += json.AsSpan(counted..(int)reader.TokenStartIndex).Count((byte)'\n');
            counted = (int)reader.TokenStartIndex;
            return reader.TokenType;
        }

        JsonNode? Value(ref Utf8JsonReader reader)
        {
            var start = line;
            switch (reader.TokenType)
            {
                case JsonTokenType.StartObject:
                    JsonObject fields = [];
                    while (Advance(ref reader) != JsonTokenType.EndObject)
                    {
                        var (name, nameLine) = (reader.GetString()!, line);
                        Advance(ref reader);
                        AddField(fields, name, Value(ref reader), nameLine);
                    }

                    return Mark(fields, start);
                case JsonTokenType.StartArray:
                    JsonArray items = [];
                    while (Advance(ref reader) != JsonTokenType.EndArray)
                    {
                        items.Add(Value(ref reader));
                    }

                    return Mark(items, start);
                default:
                    return Mark(reader.TokenType == JsonTokenType.String ? reader.GetString() : JsonNode.Parse(ref reader), start);
            }
        }
    }
}
