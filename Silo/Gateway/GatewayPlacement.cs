using MesosOrleans.Sessions;
using Orleans.Configuration;
using Orleans.Runtime.GrainDirectory;
using Orleans.Runtime.Placement;

namespace MesosOrleans.Silo.Gateway;

/// <summary>
/// Where grains are made: for a <see cref="FirstCall"/> in the silo whose gateway took it, else by the hash of their key. Silos that choose at the same time must not each choose a third
/// one: all but one would remember a wrong place, and Orleans drops what a client answers to the grain over the gateway of such a silo.
/// </summary>
internal sealed class GatewayPlacement : PlacementStrategy
{
    /// <summary>
    /// Of so many grains a silo remembers the place; for others it asks the directory. Orleans makes the table at once: with its own million each new grain touches another page of its 8 MB.
    /// </summary>
    private const int PlacesMax = 150_000;

    public static void Use(ISiloBuilder silo) => silo
        .Configure<GrainDirectoryOptions>(options => options.CachingStrategy = GrainDirectoryOptions.CachingStrategyType.Custom)
        .AddPlacementDirector<GatewayPlacement, Director>().Services
        .AddSingleton<PlacementStrategy, GatewayPlacement>()
        .AddSingleton(CreateCache);

    /// <summary>Orleans's own cache, but as a service, so that <c>DirectoryCacheService</c> can correct it.</summary>
    private static IGrainDirectoryCache CreateCache(IServiceProvider services) =>
        GrainDirectoryCacheFactory.CreateGrainDirectoryCache(services, new GrainDirectoryOptions { CacheSize = PlacesMax });

    private sealed class Director([FromKeyedServices(typeof(HashBasedPlacement))] IPlacementDirector byHash) : IPlacementDirector
    {
        public Task<SiloAddress> OnAddActivation(PlacementStrategy strategy, PlacementTarget target, IPlacementContext context) =>
            IsFirstCall(target) && context.LocalSiloStatus == SiloStatus.Active
                ? Task.FromResult(context.LocalSilo)
                : byHash.OnAddActivation(strategy, target, context);

        private static bool IsFirstCall(PlacementTarget target) =>
            target.RequestContextData?.GetValueOrDefault(FirstCall.Header) is string key && key == target.GrainIdentity.Key.ToString();
    }
}
