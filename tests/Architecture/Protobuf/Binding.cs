using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Reflection;
using MesosOrleans.Wire;

namespace MesosOrleans.Tests.Architecture.Protobuf;

/// <summary>Pairs a record's property with a field of the schema by name, so that a wrong field number cannot cancel out.</summary>
/// <param name="Property">The record's property.</param>
/// <param name="Field">The field of the same name.</param>
/// <param name="Wrapped">The repeated field inside <paramref name="Field"/>, if the record leaves out a wrapper such as Labels.</param>
internal sealed record Binding(PropertyInfo Property, SchemaField Field, SchemaField? Wrapped)
{
    private const int FirstPrivateId = 100;

    private static readonly ConcurrentDictionary<(Schema, Type, string), Binding[]> Cache = new();

    /// <summary>The C# type of one value, without Nullable or ImmutableArray around it.</summary>
    public Type ItemType => Property.PropertyType is { IsGenericType: true } type && type != typeof(ImmutableArray<byte>)
        ? type.GenericTypeArguments[0]
        : Property.PropertyType;

    public static bool IsRecord(Type type) => type.IsDefined(typeof(MessageAttribute));

    public static Binding[] Of(Schema schema, Type record, string message) => Cache.GetOrAdd((schema, record, message), _ =>
    [
        .. from property in WireProperties(record, schema.Dialect)
           let wire = property.GetCustomAttribute<WireAttribute>()
           let name = (schema.Dialect == Dialect.V1 ? wire?.V1Name : null) ?? wire?.Name ?? property.Name
           from field in schema[message]
           where Schema.SameName(field.Name, name)
           select new Binding(property, field, schema[field.Type].SingleOrDefault(inner => inner.Name == wire?.Wraps)),
    ]);

    /// <summary>The properties that the record claims to send in a dialect.</summary>
    public static IEnumerable<PropertyInfo> WireProperties(Type record, Dialect dialect) =>
        from property in record.GetProperties(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
        let wire = property.GetCustomAttribute<WireAttribute>() ?? new()
        where dialect == Dialect.V1 && wire.V1 != 0
            ? wire.V1 != WireAttribute.Absent
            : wire.V0 != WireAttribute.Absent && (wire.V0 != 0 || property.GetCustomAttribute<IdAttribute>()?.Id < FirstPrivateId)
        select property;

    /// <summary>The name that a member of a C# enum claims to have in the schema.</summary>
    public static string WireName(Enum value) =>
        value.GetType().GetField($"{value}")?.GetCustomAttribute<WireAttribute>()?.Name
        ?? $"{value.GetType().GetCustomAttribute<WireEnumAttribute>()!.Prefix}{value}";
}
