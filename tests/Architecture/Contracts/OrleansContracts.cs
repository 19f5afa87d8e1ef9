using System.Reflection;
using Orleans.Concurrency;
using Orleans.Serialization.TypeSystem;

namespace MesosOrleans.Tests.Architecture.Contracts;

/// <summary>Lists what peers and stored data depend on, one fact to a line, under the names that Orleans puts on the wire.</summary>
internal sealed class OrleansContracts(TypeConverter names)
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private readonly SortedSet<string> _lines = new(StringComparer.Ordinal);

    public SortedSet<string> Describe(IEnumerable<Type> types)
    {
        foreach (var type in types.Where(IsOurs))
        {
            if (type.IsInterface && type.IsAssignableTo(typeof(IAddressable)))
                AddInterface(type);
            else if (type.IsAssignableTo(typeof(IGrain)))
                AddGrain(type);
            else if (type.GetCustomAttribute<GenerateSerializerAttribute>(inherit: false) is { } serializer)
                AddSerializable(type, serializer);
        }

        return _lines;
    }

    private static bool IsOurs(Type type) => type.Namespace?.StartsWith("MesosOrleans", StringComparison.Ordinal) == true;

    private static bool IsContract(Type type) => IsOurs(type) && type.IsAssignableTo(typeof(IAddressable));

    private static object? Argument(MemberInfo member, string attribute) =>
        member.CustomAttributes.FirstOrDefault(data => data.AttributeType.Name == attribute)?.ConstructorArguments[0].Value;

    private void AddGrain(Type type)
    {
        foreach (var contract in type.GetInterfaces().Where(IsContract))
            _lines.Add($"grain {Argument(type, "GrainTypeAttribute") ?? type.Name} : {Name(contract)}");
    }

    private void AddInterface(Type type)
    {
        var id = Argument(type, "GrainInterfaceTypeAttribute") ?? Name(type);
        _lines.Add($"interface {id} version {Argument(type, "VersionAttribute") ?? 0} : {List(type.GetInterfaces())}");
        foreach (var method in type.GetMethods())
        {
            // Without an alias or ID, Orleans identifies a method by a hash of its C# signature.
            var alias = Argument(method, nameof(IdAttribute)) ?? Argument(method, nameof(AliasAttribute)) ?? $"hash[{type} {method}]";
            var result = method.IsDefined(typeof(OneWayAttribute)) ? "one-way" : Name(method.ReturnType);
            _lines.Add($"method {Name(type)} {alias}({List(method.GetParameters().Select(one => one.ParameterType))}) -> {result}");
        }
    }

    private void AddSerializable(Type type, GenerateSerializerAttribute serializer)
    {
        _lines.Add($"type {Name(type)} : {Name(type.BaseType!)}");
        foreach (var member in type.GetMembers(Declared))
        {
            if (member.GetCustomAttribute<IdAttribute>() is { } id)
                AddField(type, $"{id.Id}", member);
        }

        // Orleans numbers the parameters of a positional record by their position, unless they have an ID.
        if (serializer.IncludePrimaryConstructorParameters && type.GetMethod("Deconstruct", Declared) is { } positional)
        {
            foreach (var parameter in positional.GetParameters())
            {
                if (type.GetProperty(parameter.Name!, Declared) is { } property && !property.IsDefined(typeof(IdAttribute)))
                    AddField(type, $"parameter-{parameter.Position}", property);
            }
        }
    }

    private void AddField(Type owner, string number, MemberInfo member)
    {
        var type = (member as PropertyInfo)?.PropertyType ?? ((FieldInfo)member).FieldType;
        _lines.Add($"field {Name(owner)} {number} {member.Name} {Name(type)}");
    }

    private string List(IEnumerable<Type> types) => string.Join(", ", types.Select(Name));

    /// <summary>Also lists the values of each enum that it names, because enums travel without an attribute.</summary>
    private string Name(Type type)
    {
        if (type.IsArray)
            return $"{Name(type.GetElementType()!)}[]";
        if (type.IsConstructedGenericType)
            return $"{Name(type.GetGenericTypeDefinition())}<{List(type.GenericTypeArguments)}>";
        if (type.IsGenericParameter || !IsOurs(type))
            return type.Name.Split('`')[0];

        var name = names.Format(type, allowAllTypes: true);
        if (type.IsEnum)
            _lines.UnionWith(Enum.GetNames(type).Select(value => $"enum {name} {Enum.Parse(type, value):D} {value}"));
        return name;
    }
}
