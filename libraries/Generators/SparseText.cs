using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace MesosOrleans.Generators;

/// <summary>The source of a sparse codec. It names the codecs of its parts by their classes, since a generic method of an interface is looked up at each call, and fetches each when it is first needed.</summary>
internal sealed class SparseText
{
    private readonly SourceWriter _text = new();
    private readonly List<string> _codecs = [];

    public static string NameOf(ISymbol type) => $"Sparse{type.ContainingType?.Name}{type.Name}Codec";

    /// <summary>Of a record and of its kinds.</summary>
    public static string Of(INamedTypeSymbol type) => string.Concat(KindsOf(type).Prepend(type).Select(one => new SparseText().Class(one)));

    private string Class(INamedTypeSymbol type) => _text.Block($"internal sealed class {NameOf(type)}(ICodecProvider provider) : IFieldCodec<{Full(type)}>", () =>
    {
        _text.Block($"public void WriteField<T>(ref Writer<T> writer, uint delta, global::System.Type expected, {Full(type)} value) where T : global::System.Buffers.IBufferWriter<byte>", () =>
        {
            if (type.IsAbstract)
                WriteKind(type);
            else
                WriteRecord(type);
        });
        _text.Block($"public {Full(type)} ReadValue<T>(ref Reader<T> reader, Field header)", () =>
        {
            foreach (var kind in KindsOf(type))
                _text.Line($"if (!header.IsReference && header.FieldType == typeof({Full(kind)})) return {Codec(OrleansCodecOf(kind))}.ReadValue(ref reader, header);");
            _text.Line($"return {Codec(OrleansCodecOf(type))}.ReadValue(ref reader, header);");
        });
        for (var i = 0; i < _codecs.Count; i++)
            _text.Line($"private {_codecs[i]} Codec{i} => field ??= OrleansGeneratedCodeHelper.GetService<{_codecs[i]}>(this, provider);");
    }).ToString();

    private void WriteKind(INamedTypeSymbol type) => _text.Block("switch (value)", () =>
    {
        foreach (var kind in KindsOf(type))
            _text.Line($"case {Full(kind)} kind: {Codec(NameOf(kind))}.WriteField(ref writer, delta, expected, kind); break;");
        _text.Line($"default: {Codec(OrleansCodecOf(type))}.WriteField(ref writer, delta, expected, value); break;");
    });

    private void WriteRecord(INamedTypeSymbol type)
    {
        if (Attribute(type, "SuppressReferenceTracking") is null)
            _text.Line("if (ReferenceCodec.TryWriteReferenceField(ref writer, delta, expected, value)) return;");
        else
            _text.Line("if (value is null) { ReferenceCodec.WriteNullReference(ref writer, delta); return; }").Line("ReferenceCodec.MarkValueField(writer.Session);");
        _text.Line($"writer.WriteStartObject(delta, expected, typeof({Full(type)}));");

        // Orleans gives a record two sections, parameters without a number and numbered fields; the two of its base come first. Only the last one has anything here.
        for (var ends = type.BaseType!.IsRecord ? 3 : 1; ends > 0; ends--)
            _text.Line("writer.WriteEndBase();");

        var fields = type.GetMembers().OfType<IPropertySymbol>().Where(property => NumberOf(property) is not null).OrderBy(NumberOf).ToArray();
        if (fields.Length > 0)
            _text.Line("var last = 0u;");
        foreach (var property in fields)
            _text.Line($"if ({IsSet(property)}) {{ {Write(property, $"{NumberOf(property)}u - last")}; last = {NumberOf(property)}u; }}");
        _text.Line("writer.WriteEndObject();");
    }

    /// <summary>A field is left out only if the reader has the same without it. Orleans runs the initializers of a record only if it has no parameters.</summary>
    private static string IsSet(IPropertySymbol property)
    {
        var initial = (property.DeclaringSyntaxReferences[0].GetSyntax() as PropertyDeclarationSyntax)?.Initializer?.Value.ToString();
        var isInitialized = property.ContainingType.InstanceConstructors.Any(constructor => constructor.Parameters.IsEmpty);
        return initial switch
        {
            "[]" when isInitialized => $"!value.{property.Name}.IsDefaultOrEmpty",
            null when property.NullableAnnotation == NullableAnnotation.Annotated => $"value.{property.Name} is not null",
            null when property.Type.SpecialType == SpecialType.System_Boolean => $"value.{property.Name}",
            _ => "true",
        };
    }

    private string Write(IPropertySymbol property, string delta)
    {
        var (type, value) = (property.Type, $"value.{property.Name}");
        if (type is INamedTypeSymbol { Name: "Nullable" } nullable && IsSet(property) != "true")
            (type, value) = (nullable.TypeArguments[0], value + ".Value");
        if (type.TypeKind == TypeKind.Enum)
            return $"Int32Codec.WriteField(ref writer, {delta}, (int){value})";
        if (type.Name is "String" or "Boolean" or "Int32" or "Int64" or "Double" or "Guid")
            return $"{type.Name.Replace("Boolean", "Bool")}Codec.WriteField(ref writer, {delta}, {value})";

        var codec = Attribute(type, "Sparse") is not null ? NameOf(type)
            : Attribute(type, "GenerateSerializer") is not null ? OrleansCodecOf(type)
            : $"IFieldCodec<{Full(type)}>";
        return $"{Codec(codec)}.WriteField(ref writer, {delta}, typeof({Full(type)}), {value})";
    }

    /// <summary>The property that has the codec of this class.</summary>
    private string Codec(string type)
    {
        if (!_codecs.Contains(type))
            _codecs.Add(type);
        return $"Codec{_codecs.IndexOf(type)}";
    }

    private static IEnumerable<INamedTypeSymbol> KindsOf(INamedTypeSymbol type) =>
        type.GetTypeMembers().Where(kind => SymbolEqualityComparer.Default.Equals(kind.BaseType, type) && Attribute(kind, "GenerateSerializer") is not null);

    private static string OrleansCodecOf(ITypeSymbol type) => $"global::OrleansCodeGen.{type.ContainingSymbol.ToDisplayString()}.Codec_{type.Name}";

    private static uint? NumberOf(IPropertySymbol property) => (uint?)Attribute(property, "Id")?.ConstructorArguments[0].Value;

    private static AttributeData? Attribute(ISymbol symbol, string name) => symbol.GetAttributes().FirstOrDefault(attribute => attribute.AttributeClass?.Name == name + "Attribute");

    private static string Full(ITypeSymbol type) => type.ToDisplayString(SymbolDisplayFormat.FullyQualifiedFormat);
}
