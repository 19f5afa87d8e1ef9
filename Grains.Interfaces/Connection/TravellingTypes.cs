using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using Orleans.Serialization;
using Orleans.Serialization.Configuration;
using Orleans.Serialization.TypeSystem;

namespace MesosOrleans.Connection;

/// <summary>The types that travel between a client and the masters. Loading and naming them is a third of what a process's first connection takes, and is done once.</summary>
internal static class TravellingTypes
{
    /// <summary>Orleans would take those of every assembly of the program, which the masters do not know.</summary>
    private static readonly Assembly[] Assemblies = [typeof(TravellingTypes).Assembly, typeof(IClusterClient).Assembly, typeof(GrainId).Assembly, typeof(Serializer).Assembly];

    private static readonly Lazy<Task> Loading = new(() => Task.Run(Load));
    private static TypeConverter? _names;
    private static object? _namesGate;

    /// <summary>Loads them on another thread. What fails there fails again for who needs them.</summary>
    public static void Prepare() => _ = Loading.Value;

    /// <summary>Leaves a client these alone, under the names that all clients of the process share.</summary>
    public static void Use(IServiceCollection client)
    {
        foreach (var other in client.Where(IsOfAnotherAssembly).ToArray())
        {
            client.Remove(other);
        }

        client.AddSingleton(services => LazyInitializer.EnsureInitialized(ref _names, ref _namesGate, () => ActivatorUtilities.CreateInstance<TypeConverter>(services)));
    }

    private static bool IsOfAnotherAssembly(ServiceDescriptor service) =>
        service.ServiceType == typeof(IConfigureOptions<TypeManifestOptions>) && service.ImplementationType is { } manifest && !Assemblies.Contains(manifest.Assembly);

    private static void Load()
    {
        var types = new TypeManifestOptions();
        foreach (var manifest in Assemblies.SelectMany(assembly => assembly.GetCustomAttributes<TypeManifestProviderAttribute>()))
        {
            ((IConfigureOptions<TypeManifestOptions>)Activator.CreateInstance(manifest.ProviderType)!).Configure(types);
        }
    }
}
