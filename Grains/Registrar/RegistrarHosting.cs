using MesosOrleans.Maintenance;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;

namespace MesosOrleans.Registrar;

/// <summary>Makes the log of one activation of the registrar.</summary>
internal delegate Task<RegistrarLogStore> RegistrarLogFactory(CancellationToken cancel);

/// <summary>Gives the registrar grain its log: one for each activation, over the replicas that the silo was configured with.</summary>
public static class RegistrarHosting
{
    public static IServiceCollection AddRegistrarLog(this IServiceCollection services, RegistrarLogPlace place)
    {
        // Why the log fails is told to whoever has called a grain; Orleans carries only exceptions of the namespaces that it is told.
        services.Configure<ExceptionSerializationOptions>(exceptions => exceptions.SupportedNamespacePrefixes.Add(nameof(MesosOrleans)));
        services.AddSingleton<RegistryCodecStore>();
        services.AddSingleton<RecordCodec>();
        services.AddSingleton<ScheduleStore>();
        services.AddSingleton<RegistryRecordsClient>();
        services.AddSingleton<Authorization.RoleGrantStore>().AddSingleton<Authorization.TeamAllowanceStore>();
        services.AddSingleton<ExternalVolumes.VolumeClaimStore>();
        services.AddSingleton<RegistryMigration>();
        services.AddSingleton<MasterDowntime>();
        services.AddSingleton(place);
        services.AddSingleton<RegistrarLogHomeStore>();
        services.AddSingleton<RegistrarLogFactory>(provider =>
        {
            var home = provider.GetRequiredService<RegistrarLogHomeStore>();
            var settings = provider.GetRequiredService<MasterSettings>();
            return async cancel => new RegistrarLogStore(
                await home.Directory(cancel),
                provider.GetRequiredService<RegistryCodecStore>(),
                new RegistrarLogOptions
                {
                    Strict = settings.RegistryStrict,
                    FetchTimeout = settings.RegistryFetchTimeout,
                    StoreTimeout = settings.RegistryStoreTimeout,
                    AutoInitialize = place.AutoInitialize,
                    Quorum = place.Quorum,
                    Record = place.Record,
                },
                provider.GetRequiredService<TimeProvider>(),
                provider.GetRequiredService<IRegistryTimings>(),
                home.Complain);
        });
        return services;
    }
}
