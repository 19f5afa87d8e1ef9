using System.Collections;
using System.Reflection;

namespace MesosOrleans.Tests.Unit.Wire;

/// <summary>All that a value holds, as a text to compare: records compare their lists by identity, and their bytes depend on which parts are one object.</summary>
internal static class Contents
{
    public static string Of(object? value) => value switch
    {
        null => "null",
        IEnumerable items and not string => $"[{string.Join(", ", items.Cast<object>().Select(Of))}]",
        DateTimeOffset time => $"{time:O}",
        not Enum when value.GetType().Namespace!.StartsWith("MesosOrleans", StringComparison.Ordinal) =>
            $"{value.GetType().Name}({string.Join(", ", FieldsOf(value.GetType()).Select(field => $"{field.Name}={Of(field.GetValue(value))}"))})",
        _ => $"'{value}'",
    };

    private static FieldInfo[] FieldsOf(Type? type) =>
        type is null ? [] : [.. FieldsOf(type.BaseType), .. type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly)];
}
