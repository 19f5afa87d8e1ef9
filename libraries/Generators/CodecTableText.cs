using Microsoft.CodeAnalysis;

namespace MesosOrleans.Generators;

/// <summary>Writes the calls that enter a type in a codec table, with all that its values can hold.</summary>
internal sealed class CodecTableText(CodecIndex index, SourceWriter text)
{
    private readonly HashSet<ITypeSymbol> _added = new(SymbolEqualityComparer.Default);

    public void Add(ITypeSymbol type)
    {
        if (!_added.Add(type))
        {
            return;
        }

        if (index.Find(type) is { } codec)
        {
            AddCodec(type, codec);
        }
        else if (type is INamedTypeSymbol { EnumUnderlyingType: { } number })
        {
            text.Line($"table.AddWithoutCodec<{Full(type)}>();");
            Add(number);
        }
        else if (type.Name is "IEqualityComparer" or "IComparer")
        {
            text.Line($"table.AddWithoutCodec<{Full(type)}>();");
        }
        else
        {
            text.Line($"#error {Full(type)} has no codec that a native program can use; give it [GenerateSerializer] in Grains.Interfaces");
        }
    }

    private void AddCodec(ITypeSymbol type, INamedTypeSymbol codec)
    {
        text.Line($"table.Add<{Full(type)}, {Full(codec)}>();");
        if (type is INamedTypeSymbol { IsGenericType: false } && Attribute(type, "AliasAttribute") is { } alias)
        {
            text.Line($"table.AddAlias<{Full(type)}>(\"{alias.ConstructorArguments[0].Value}\");");
        }

        if (type.IsValueType && codec.AllInterfaces.Any(contract => contract.Name == "IValueSerializer"))
        {
            text.Line($"table.AddValueSerializer<{Full(type)}, {Full(codec)}>();");
        }

        if (!type.IsAbstract && Attribute(type, "GenerateSerializerAttribute") is not null)
        {
            text.Line($"table.AddActivator<{Full(type)}>();");
        }

        foreach (var part in PartsOf(type).Concat(NeedsOf(codec)).Concat(index.SubtypesOf(type)))
        {
            Add(part);
        }
    }

    private static IEnumerable<ITypeSymbol> PartsOf(ITypeSymbol type)
    {
        if (type is IArrayTypeSymbol array)
        {
            return [array.ElementType];
        }

        var members = type.GetMembers().Where(member => Attribute(member, "IdAttribute") is not null).ToList();
        var properties = members.OfType<IPropertySymbol>().Select(property => property.Type);
        var fields = members.OfType<IFieldSymbol>().Select(field => field.Type);
        return properties.Concat(fields);
    }

    /// <summary>The codec of a collection takes those of its items, or of its surrogate, in its constructor.</summary>
    private static IEnumerable<ITypeSymbol> NeedsOf(INamedTypeSymbol codec) => codec.InstanceConstructors
        .SelectMany(constructor => constructor.Parameters)
        .Select(parameter => parameter.Type)
        .OfType<INamedTypeSymbol>()
        .SelectMany(service => service.TypeArguments);

    private static AttributeData? Attribute(ISymbol symbol, string name) =>
        symbol.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass?.Name == name);

    private static string Full(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);
}
