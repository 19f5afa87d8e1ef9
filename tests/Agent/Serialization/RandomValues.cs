using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using System.Runtime.CompilerServices;
using MesosOrleans.Values;

namespace MesosOrleans.Tests.Agent.Serialization;

/// <summary>Makes values of any message type by reflection, so it also reaches types that the agent's codec table has missed.</summary>
internal sealed class RandomValues(Random random)
{
    private const int DepthMax = 7;
    private const BindingFlags Members = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly ILookup<Type?, Type> Subtypes = typeof(Resources).Assembly.GetTypes()
        .Where(type => type.IsDefined(typeof(GenerateSerializerAttribute))).ToLookup(type => type.BaseType);

    /// <summary>Equal texts are one object, which Orleans writes once and then refers to.</summary>
    private static readonly string[] Texts = ["", "a", "größe ✓", new('x', 300)];

    private static readonly Resources[] Amounts =
        [Resources.Parse("cpus:1.5;mem:32"), Resources.Parse("cpus(web):1;ports:[1-5,9-9];zones:{a,b}")];

    public object? Of(Type type, int depth = 0)
    {
        var underlying = Nullable.GetUnderlyingType(type);
        var mayBeNull = depth > 0 && (underlying is not null || !type.IsValueType);
        if (mayBeNull && (depth > DepthMax || random.Next(5) == 0))
        {
            return null;
        }

        if (underlying == typeof(Resources))
        {
            // Such a field is set only for an agent with reservations or disks, and its setter makes this copy.
            return Amounts[^1].Unshared();
        }

        var actual = underlying ?? type;
        return Scalar(actual) ?? Collection(actual, depth) ?? Message(actual, depth);
    }

    private object? Scalar(Type type) => type switch
    {
        { IsEnum: true } => Pick([.. Enum.GetValues(type).Cast<object>()]),
        _ when type == typeof(bool) => random.Next(2) == 0,
        _ when type == typeof(double) => Pick([0, -0.25, Math.PI, double.PositiveInfinity]),
        _ when type == typeof(long) => Pick([0, -1, long.MaxValue]),
        { IsPrimitive: true } => Convert.ChangeType(random.Next(128), type, provider: null),
        _ when type == typeof(string) => Pick(Texts),
        _ when type == typeof(Guid) => new Guid(random.Next(), 1, 2, new byte[8]),
        _ when type == typeof(TimeSpan) => TimeSpan.FromTicks(random.Next()),
        _ when type == typeof(DateTimeOffset) => DateTimeOffset.FromUnixTimeSeconds(random.Next()),
        _ when type == typeof(Resources) => Pick(Amounts),
        _ => null,
    };

    private object? Collection(Type type, int depth)
    {
        if (type.IsArray)
        {
            return Items(type.GetElementType()!, depth);
        }

        if (!type.IsGenericType || !type.IsAssignableTo(typeof(IEnumerable)))
        {
            return null;
        }

        if (type.GetGenericTypeDefinition() == typeof(ImmutableArray<>))
        {
            return ImmutableArray.ToImmutableArray((dynamic)Items(type.GenericTypeArguments[0], depth));
        }

        // A set or dictionary gets one item, because the order of more differs between processes.
        var empty = type.GetField("Empty")?.GetValue(null) ?? Activator.CreateInstance(type);
        var added = type.GetMethod("Add", type.GenericTypeArguments)!.Invoke(empty, [.. type.GenericTypeArguments.Select(one => Of(one))]);
        return type.IsInstanceOfType(added) ? added : empty;
    }

    private Array Items(Type itemType, int depth)
    {
        var items = Array.CreateInstance(itemType, depth > DepthMax ? 0 : random.Next(3));
        for (var i = 0; i < items.Length; i++)
        {
            items.SetValue(Of(itemType, depth + 1), i);
        }

        return items;
    }

    private object? Message(Type type, int depth)
    {
        if (type.IsAbstract)
        {
            return type.IsInterface ? null : Message(Pick([.. Subtypes[type]]), depth);
        }

        var message = RuntimeHelpers.GetUninitializedObject(type);
        foreach (var member in type.GetMembers(Members).Where(member => member.IsDefined(typeof(IdAttribute))))
        {
            var field = member as FieldInfo ?? member.DeclaringType!.GetField($"<{member.Name}>k__BackingField", Members);
            field?.SetValue(message, Of(field.FieldType, depth + 1));
        }

        return message;
    }

    private T Pick<T>(T[] choices) => choices[random.Next(choices.Length)];
}
