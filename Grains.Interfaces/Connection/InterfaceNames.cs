using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Metadata;
using Orleans.Serialization.TypeSystem;

namespace MesosOrleans.Connection;

/// <summary>Remembers what Orleans calls each interface. By itself it reads the attributes and composes the name for each observer anew, which is most of what a new session costs its client.</summary>
/// <param name="orleans">Asked once for each.</param>
internal sealed class InterfaceNames(GrainInterfaceTypeResolver orleans) : IGrainInterfaceTypeProvider
{
    private readonly ConcurrentDictionary<Type, GrainInterfaceType> _known = new();

    public static void Use(IServiceCollection client) => client.AddSingleton(services =>
    {
        var types = services.GetRequiredService<TypeConverter>();
        return new GrainInterfaceTypeResolver([new InterfaceNames(new GrainInterfaceTypeResolver(services.GetServices<IGrainInterfaceTypeProvider>(), types))], types);
    });

    public bool TryGetGrainInterfaceType(Type type, out GrainInterfaceType grainInterfaceType)
    {
        grainInterfaceType = _known.GetOrAdd(type, static (unknown, resolver) => resolver.GetGrainInterfaceType(unknown), orleans);
        return true;
    }
}
