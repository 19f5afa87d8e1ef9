using Microsoft.CodeAnalysis;

namespace MesosOrleans.Generators;

/// <summary>Finds the codec that Orleans would choose for a type, among its own and those of the SDK.</summary>
internal sealed class CodecIndex
{
    private readonly Dictionary<ITypeSymbol, INamedTypeSymbol> _codecs = new(SymbolEqualityComparer.Default);
    private readonly INamedTypeSymbol _arrayCodec;

    public CodecIndex(Compilation compilation)
    {
        _arrayCodec = compilation.GetTypeByMetadataName("Orleans.Serialization.Codecs.ArrayCodec`1")!;
        var sdk = compilation.GetTypeByMetadataName("MesosOrleans.Protocol.TaskInfo")!.ContainingAssembly;
        var types = TypesIn(_arrayCodec.ContainingAssembly.GlobalNamespace).Concat(TypesIn(sdk.GlobalNamespace));
        var usable = types.Where(type => !type.IsAbstract && compilation.IsSymbolAccessibleWithin(type, compilation.Assembly));

        foreach (var codec in usable)
        {
            foreach (var contract in codec.AllInterfaces.Where(contract => contract is { Name: "IFieldCodec", Arity: 1 }))
            {
                Add(contract.TypeArguments[0], codec);
            }
        }
    }

    public INamedTypeSymbol? Find(ITypeSymbol type)
    {
        if (_codecs.TryGetValue(type, out var exact))
        {
            return exact;
        }

        if (type is IArrayTypeSymbol array)
        {
            return _arrayCodec.Construct(array.ElementType);
        }

        if (type is INamedTypeSymbol generic && _codecs.TryGetValue(generic.OriginalDefinition, out var open))
        {
            return open.Construct([.. generic.TypeArguments]);
        }

        return null;
    }

    /// <summary>The direct subclasses that have a codec.</summary>
    public IEnumerable<ITypeSymbol> SubtypesOf(ITypeSymbol type) =>
        _codecs.Keys.Where(known => SymbolEqualityComparer.Default.Equals(known.BaseType, type));

    /// <summary>For a type that is marked as sparse, that codec takes the place of the one that Orleans generates.</summary>
    private void Add(ITypeSymbol subject, INamedTypeSymbol codec)
    {
        var wantsSparse = subject.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == "SparseAttribute");
        if (wantsSparse == codec.Name.StartsWith("Sparse", StringComparison.Ordinal))
        {
            _codecs[codec.IsGenericType ? subject.OriginalDefinition : subject] = codec;
        }
    }

    private static IEnumerable<INamedTypeSymbol> TypesIn(INamespaceSymbol space) =>
        space.GetTypeMembers().Concat(space.GetNamespaceMembers().SelectMany(TypesIn));
}
