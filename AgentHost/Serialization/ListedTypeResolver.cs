using Orleans.Serialization.TypeSystem;

namespace MesosOrleans.AgentHost.Serialization;

/// <summary>Resolves the type names in a message from a list, so no message can make the agent load another type.</summary>
internal sealed class ListedTypeResolver(IEnumerable<Type> types) : TypeResolver
{
    private readonly Dictionary<string, Type> _byName = types.ToDictionary(RuntimeTypeNameFormatter.Format);

    public override Type ResolveType(string name) =>
        _byName.GetValueOrDefault(name) ?? throw new TypeLoadException($"this release of the agent does not know the type {name}");

    public override bool TryResolveType(string name, out Type type) => _byName.TryGetValue(name, out type!);
}
