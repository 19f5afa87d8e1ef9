using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Flags;

namespace MesosOrleans.Authorization;

/// <summary>
/// Reads ACLs from the JSON of Mesos (rules 19.9 and 19.11): <c>{"permissive": false, "run_tasks": [{"principals": {"values": ["ads"]}, "users": {"type": "ANY"}}]}</c>.
/// Mesos passes over what it does not know; here an unknown key at any depth is an error, since a misspelt rule would protect nothing.
/// </summary>
public static class AclsText
{
    /// <summary>No sound text is longer, in characters.</summary>
    public const int LengthMax = 4 << 20;

    /// <summary>True for what is meant to be ACLs, and no path of a file.</summary>
    public static bool IsJson(string text) => CommentedText.Lines(text).FirstOrDefault().Text is ['{', ..] or ['/', '*', ..];

    /// <exception cref="FormatException">The text is malformed; the message says where and what is expected.</exception>
    public static Acls Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        if (text.Length > LengthMax)
        {
            throw Bad($"the text has more than {LengthMax} characters");
        }

        try
        {
            using var document = CommentedText.ParseJson(text);
            return Read(document.RootElement);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw Bad(e is JsonException { LineNumber: { } line } ? $"line {line + 1}: {e.Message.Split(" LineNumber:")[0]}" : e.Message);
        }
    }

    private static Acls Read(JsonElement root)
    {
        if (root.ValueKind != JsonValueKind.Object)
        {
            throw Bad("expected an object");
        }

        var acls = Acls.Empty;
        foreach (var part in root.EnumerateObject())
        {
            if (part.NameEquals("permissive"))
            {
                acls = acls with { Permissive = Flag(part.Value) };
                continue;
            }

            if (AclAction.Absent.Contains(part.Name))
            {
                acls = acls with { Ignored = acls.Ignored.Add(part.Name) };
                continue;
            }

            var action = ActionOf(part.Name);
            if (acls.Rules.ContainsKey(action))
            {
                throw Bad($"{action} appears under two names; keep one");
            }

            acls = acls with { Rules = acls.Rules.Add(action, Rules(action, part.Value)) };
        }

        return acls;
    }

    private static AclAction ActionOf(string name)
    {
        if (name == "receive_offers")
        {
            return AclAction.RegisterFrameworks;
        }

        if (name == "teardown_frameworks")
        {
            return AclAction.ShutdownFrameworks;
        }

        var names = AclAction.All.Select(action => action.Name);
        return AclAction.All.FirstOrDefault(action => action.Name == name)
            ?? throw Bad($"'{name}' is no action; expected permissive, {string.Join(", ", names)}"
                + (NearestName.Find(name, names) is { } nearest ? $" (did you mean {nearest}?)" : ""));
    }

    private static ImmutableArray<Acl> Rules(AclAction action, JsonElement list) => list.ValueKind == JsonValueKind.Array
        ? [.. list.EnumerateArray().Select((rule, index) => Rule(action, rule, $"{action}[{index}]"))]
        : throw Bad($"{action} must be a list of rules");

    private static Acl Rule(AclAction action, JsonElement rule, string where)
    {
        if (rule.ValueKind != JsonValueKind.Object)
        {
            throw Bad($"{where} must be an object");
        }

        var unknown = rule.EnumerateObject().FirstOrDefault(part => !action.Subjects.Contains(part.Name) && part.Name != action.Object);
        if (unknown.Value.ValueKind != JsonValueKind.Undefined)
        {
            throw Bad($"{where} has no '{unknown.Name}'; expected {string.Join(", ", action.Subjects)}, {action.Object}");
        }

        if (action.IsHttp && !action.Subjects.Any(subject => rule.TryGetProperty(subject, out _)))
        {
            throw Bad($"{where} names no subject: expected one of {string.Join(", ", action.Subjects)}");
        }

        var acl = new Acl([.. action.Subjects.Select(subject => EntityOf(rule, subject, where))], EntityOf(rule, action.Object, where));
        if (!action.HasNamedObjects && !acl.Object.Values.IsEmpty)
        {
            throw Bad($"{where}.{action.Object} cannot have values; give the type ANY or NONE");
        }

        return !action.IsHttp && action.Subjects.Append(action.Object).FirstOrDefault(key => !rule.TryGetProperty(key, out _)) is { } absent
            ? throw Bad($"{where}.{absent} is missing, so the rule would never apply; give its values or its type")
            : acl;
    }

    private static Entity EntityOf(JsonElement rule, string name, string where)
    {
        if (!rule.TryGetProperty(name, out var entity))
        {
            return Entity.Unset;
        }

        if (entity.ValueKind != JsonValueKind.Object)
        {
            throw Bad($"{where}.{name} must be an object with values or a type");
        }

        var place = $"{where}.{name}";
        if (entity.EnumerateObject().Select(part => part.Name).FirstOrDefault(key => key is not ("type" or "values")) is { } unknown)
        {
            throw Bad($"{place} has the unknown key '{unknown}'; expected type or values");
        }

        var values = entity.TryGetProperty("values", out var list) ? Values(list, place) : null;
        if (values?.FirstOrDefault(value => value != value.Trim()) is { } padded)
        {
            throw Bad($"{place}.values has white space around '{padded}'; remove it, because names are compared exactly");
        }

        return (entity.TryGetProperty("type", out var type) ? type.ToString() : "SOME") switch
        {
            "ANY" or "NONE" when values is [_, ..] => throw Bad($"{place} has values, which the type {type} ignores; give one of them"),
            "ANY" => Entity.Any,
            "NONE" => Entity.None,
            "SOME" => Entity.Some(values ?? throw Bad($"{place} names nobody; expected values, or the type ANY or NONE"))
                with { HoldsRoles = name == "roles" },
            _ => throw Bad($"{place} has an unknown type; expected SOME, ANY or NONE"),
        };
    }

    private static string[] Values(JsonElement list, string place) =>
        list.ValueKind == JsonValueKind.Array && list.EnumerateArray().All(value => value.ValueKind == JsonValueKind.String)
            ? [.. list.EnumerateArray().Select(value => value.GetString()!)]
            : throw Bad($"{place}.values is not a list of strings");

    private static bool Flag(JsonElement value) => value.ValueKind is JsonValueKind.True or JsonValueKind.False
        ? value.GetBoolean()
        : value.ValueKind == JsonValueKind.String && bool.TryParse(value.GetString(), out var quoted) ? quoted
        : throw Bad("permissive is neither true nor false");

    private static FormatException Bad(string what) => new($"Invalid ACLs format: {what}");
}
