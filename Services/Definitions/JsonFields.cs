using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>
/// Reads a JSON object field by field. A wrong value is recorded under its path and read as absent, like a null. After the reading,
/// <see cref="RefuseUnknown"/> reports every field that nobody asked for, here and in nested objects.
/// </summary>
internal sealed class JsonFields
{
    /// <summary>A number of seconds up to this can be added to any date.</summary>
    private const int MaxNumber = int.MaxValue;

    private readonly JsonObject _object;
    private readonly string _path;
    private readonly FieldErrors _errors;
    private readonly HashSet<string> _known = [];
    private readonly Dictionary<string, JsonFields> _children = [];
    private readonly Dictionary<string, string> _advice = [];

    public JsonFields(JsonNode? node, string path, FieldErrors errors)
    {
        if (node is not JsonObject) errors.Add(path, "must be an object");
        (_object, _path, _errors) = node is JsonObject given ? (given, path, errors) : ([], path, new FieldErrors());
    }

    public IEnumerable<string> Names => _object.Where(one => one.Value is not null).Select(one => one.Key);

    public JsonNode? Node(string name)
    {
        _known.Add(name);
        return _object[name];
    }

    /// <summary>Returns a field without counting it as read.</summary>
    public JsonNode? Peek(string name) => _object[name];

    /// <summary>Whether the object has the field, even as null.</summary>
    public bool Mentions(string name) => _object.ContainsKey(name);

    /// <summary>Adds copies of the fields that the object does not name. A field that is null counts as named.</summary>
    public void AddMissing(IEnumerable<KeyValuePair<string, JsonNode?>> fields)
    {
        foreach (var (name, value) in fields)
        {
            _object.TryAdd(name, value?.DeepClone());
        }
    }

    public bool Has(string name) => Node(name) is not null;

    public void Error(string name, string error) => _errors.Add($"{_path}/{name}", error);

    public void Check(bool holds, string name, string error)
    {
        if (!holds) Error(name, error);
    }

    public string? Text(string name) => Node(name) is { } node ? AsText(node, name) : null;

    public string? NonEmptyText(string name) => Text(name) is { } text && !string.IsNullOrWhiteSpace(text) ? text : null;

    public string RequiredText(string name) => NonEmptyText(name) ?? Fail<string>(name, "is required") ?? "";

    /// <summary>Marathon ignores the case of such words. The result is spelled as in <paramref name="choices"/>.</summary>
    public string? Choice(string name, params string[] choices)
    {
        if (Text(name) is not { } text) return null;
        return Array.Find(choices, choice => choice.Equals(text, StringComparison.OrdinalIgnoreCase))
            ?? Fail<string>(name, $"is '{text}', but must be one of {string.Join(", ", choices)}");
    }

    /// <summary>True if a field that may also be a number or an object is this word, in any case.</summary>
    public bool IsWord(string name, string word) => word.Equals(Node(name)?.ToString(), StringComparison.OrdinalIgnoreCase);

    public bool? Bool(string name) => Node(name)?.GetValueKind() switch
    {
        null => null,
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        _ => Fail<bool?>(name, "must be true or false, without quotes"),
    };

    public double? Number(string name, double min = 0, double max = MaxNumber) =>
        Node(name) is { } node ? AsNumber(node, name, min, max) : null;

    public int? Integer(string name, int min = 0, int max = MaxNumber) => Node(name) is { } node ? AsInteger(node, name, min, max) : null;

    /// <summary>An absent object reads as an empty one.</summary>
    public JsonFields Object(string name) => Child(Node(name) ?? new JsonObject(), name);

    /// <summary>The items of an array, each with a name such as <c>ports(0)</c>.</summary>
    public ImmutableArray<(JsonNode? Node, string Name)> Items(string name)
    {
        Check(Node(name) is null or JsonArray, name, "must be an array");
        return Node(name) is JsonArray items ? [.. items.Select((item, index) => (item, $"{name}({index})"))] : [];
    }

    public ImmutableArray<JsonFields> Objects(string name) => [.. Items(name).Select(item => Child(item.Node, item.Name))];

    public ImmutableArray<string> Texts(string name) => [.. Items(name).Select(item => AsText(item.Node, item.Name) ?? "")];

    public ImmutableArray<int> Integers(string name, int min, int max) =>
        [.. Items(name).Select(item => AsInteger(item.Node, item.Name, min, max) ?? min)];

    /// <summary>An object of strings. It is sorted, so that reordering a file changes no definition.</summary>
    public ImmutableArray<(string Key, string Value)> Map(string name, bool allowsObjects = false)
    {
        var map = Object(name);
        Check(!map._object.Any(one => one.Key.Length == 0 || one.Key.Contains('\0')), name, "has a name that is empty or contains NUL");
        return [.. map._object.Select(one => one.Key).Order(StringComparer.Ordinal).Select(k => (k, TextOf(k) ?? ""))];

        string? TextOf(string key) => allowsObjects && map.Node(key) is JsonObject ? null : map.AsText(map.Node(key), key);
    }

    /// <summary>Accepts fields that only report state. Tools send them back with the definition.</summary>
    public void AllowReadOnly(params IEnumerable<string> names) => _known.UnionWith(names);

    /// <summary>Refuses a field, unless it is empty or false and so asks for nothing.</summary>
    public void Unsupported(string name, string advice) =>
        Check(Node(name)?.ToJsonString() is null or "false" or "\"\"" or "[]" or "{}", name, $"is not supported: {advice}");

    /// <summary>Says what to write for a field of another format. The field stays unknown.</summary>
    public void Advise(string name, string advice) => _advice[name] = advice;

    public void RefuseUnknown()
    {
        foreach (var name in Names.Where(name => !_known.Contains(name)))
        {
            var plain = string.Concat(name.Where(char.IsLetterOrDigit)).TrimEnd('s');
            var meant = _known.FirstOrDefault(known => known.TrimEnd('s').Equals(plain, StringComparison.OrdinalIgnoreCase));
            var guess = meant is null ? "correct or remove it" : $"did you mean '{meant}'?";
            Error(name, $"is not a known field: {_advice.GetValueOrDefault(name, guess)}");
        }

        foreach (var child in _children.Values) child.RefuseUnknown();
    }

    private JsonFields Child(JsonNode? node, string name) =>
        _children.TryGetValue(name, out var child) ? child : _children[name] = new JsonFields(node, $"{_path}/{name}", _errors);

    private string? AsText(JsonNode? node, string name) =>
        node?.GetValueKind() is not JsonValueKind.String ? Fail<string>(name, "must be a string, in quotes")
        : (string)node! is var text && text.Contains('\0') ? Fail<string>(name, "must not contain NUL")
        : text;

    private double? AsNumber(JsonNode? node, string name, double min, double max)
    {
        // Templates often put numbers in quotes.
        if (node is not JsonValue || !double.TryParse(node.ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            || double.IsNaN(number))
            return Fail<double?>(name, "must be a number, without a unit");
        return number < min ? Fail<double?>(name, $"is {node}, but must be at least {min}")
            : number > max ? Fail<double?>(name, $"is {node}, but must be at most {max}")
            : number;
    }

    private int? AsInteger(JsonNode? node, string name, int min, int max) => AsNumber(node, name, min, max) is not { } number ? null
        : double.IsInteger(number) ? (int)number
        : Fail<int?>(name, $"is {node}, but must be a whole number");

    private T? Fail<T>(string name, string error)
    {
        Error(name, error);
        return default;
    }
}
