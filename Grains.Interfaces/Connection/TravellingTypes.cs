using System.Reflection;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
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

    private static readonly Lazy<ServiceDescriptor[]> Serialization = new(Describe);
    private static readonly Lazy<Serializer> Shared = new(() => Services().BuildServiceProvider().GetRequiredService<Serializer>());
    private static TypeConverter? _names;
    private static object? _namesGate;

    /// <summary>For what is read and written without an Orleans client: the links of emulated agents.</summary>
    public static Serializer Serializer => Shared.Value;

    /// <summary>The first services of a client: a serializer for these alone, under the names that all clients of the process share. Orleans adds no other to them.</summary>
    public static IServiceCollection Services() => new ServiceCollection().Add(Serialization.Value);

    private static ServiceDescriptor[] Describe()
    {
        // Meanwhile Orleans reads what the program depends on. What fails there fails again for who needs the types.
        _ = Task.Run(Load);
        var services = new ServiceCollection().AddSerializer()
            .AddSingleton(provider => LazyInitializer.EnsureInitialized(ref _names, ref _namesGate, () => ActivatorUtilities.CreateInstance<TypeConverter>(provider)));
        return [.. services.Where(service => !IsOfAnotherAssembly(service))];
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
