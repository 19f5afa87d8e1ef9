using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Flags;
using MesosOrleans.Wire;

namespace MesosOrleans.Values;

/// <summary>Reads resources from a JSON array of <c>mesos.Resource</c>. Unlike on the wire, an unknown field is an error.</summary>
internal static class ResourcesJson
{
    private const string Example = """[{"name": "cpus", "type": "SCALAR", "scalar": {"value": 4}}]""";

    private static readonly string[] CommonFields =
    [
        "name", "type", "role", "reservations", "reservations.type", "reservations.role", "disk", "disk.source", "disk.source.type",
        "disk.source.path", "disk.source.path.root", "disk.source.mount", "disk.source.mount.root",
    ];

    public static bool IsJson(string text) => CommentedText.Lines(text).FirstOrDefault().Text is ['[' or '{', ..] or ['/', '*', ..];

    /// <inheritdoc cref="ResourcesText.TryParseEntries"/>
    public static bool TryParseEntries(string text, string defaultRole, out ImmutableArray<Resource> entries, out string error)
    {
        (entries, error) = ([], "");
        var place = "";
        try
        {
            using var document = CommentedText.ParseJson(text);
            var read = ImmutableArray.CreateBuilder<Resource>();
            foreach (var item in document.RootElement.EnumerateArray())
            {
                place = $" in entry {read.Count + 1}";
                read.Add(Entry(item, defaultRole));
            }

            entries = read.ToImmutable();
            return true;
        }
        catch (Exception e) when (e is JsonException or MessageException or InvalidOperationException or ArgumentException)
        {
            error = $"Bad value for resources{place}: {e.Message.TrimEnd('.')}; expected a JSON array such as {Example}";
            return false;
        }
    }

    private static Resource Entry(JsonElement item, string defaultRole)
    {
        var message = ResourceMessageCodec.Instance.FromJson(item, Dialect.V1);
        var entry = (message with { Role = message.Reservations.IsEmpty ? message.Role ?? defaultRole : null }).ToResource();
        string[] valueFields = entry.Type switch
        {
            ValueType.Scalar => ["scalar", "scalar.value"],
            ValueType.Ranges => ["ranges", "ranges.range", "ranges.range.begin", "ranges.range.end"],
            _ => ["set", "set.item"],
        };
        var fields = Fields(item, "").ToList();
        var problem = fields.Except([.. CommonFields, .. valueFields]).FirstOrDefault() is { } other ? $"the unsupported field '{other}'"
            : !fields.Contains(valueFields[0]) ? $"no '{valueFields[0]}'"
            : entry.Name.Length == 0 || entry.Role.Length == 0 ? "an empty name or role"
            : message.Disk is not null && entry is not { Name: "disk", Type: ValueType.Scalar, Disk: not null }
                ? "a 'disk', which needs a 'source' and belongs to the scalar named disk"
            : entry.Milli < 0 ? "a negative value"
            : message.Reservations is not ([] or [{ Type: ReservationType.Static, Role: not null }])
                ? "'reservations' other than one of type STATIC with a role"
            : message.Role is { } role && role != entry.Role ? "a 'role' that differs from its reservation"
            : null;
        return problem is null ? entry : throw new MessageException($"'{entry.Name}' has {problem}");
    }

    private static IEnumerable<string> Fields(JsonElement json, string prefix) => json.ValueKind switch
    {
        JsonValueKind.Array => json.EnumerateArray().SelectMany(item => Fields(item, prefix)),
        JsonValueKind.Object => json.EnumerateObject().Where(field => field.Value.ValueKind != JsonValueKind.Null)
            .SelectMany(field => Fields(field.Value, $"{prefix}{field.Name}.").Prepend(prefix + field.Name)),
        _ => [],
    };
}
