using Orleans.Metadata;
using Orleans.Runtime.Services;

namespace MesosOrleans.Failover;

/// <summary>
/// Keeps a client's replies flowing to a grain. A gateway routes a reply by its directory cache, and the wrong silo drops it. Forwarded
/// calls do not correct that cache either, because their answers can reach the client through another gateway.
/// </summary>
public sealed class ReplyRoute(IServiceProvider services, IClusterManifestProvider manifests, GrainInterfaceTypeResolver interfaces)
    : GrainServiceClient<IDirectoryCacheService>(services)
{
    private readonly GrainInterfaceType _service = interfaces.GetGrainInterfaceType(typeof(IDirectoryCacheService));

    /// <summary>Tells every silo where the grain runs, because the grain cannot know which gateway its client uses.</summary>
    internal void Announce(IGrainContext grain)
    {
        var silos = manifests.Current.Silos;
        if (silos.Count < 2) return;

        foreach (var (silo, manifest) in silos)
        {
            // A silo of an earlier release would log an error for each message.
            if (manifest.Interfaces.ContainsKey(_service)) GetGrainService(silo).Verify(grain.Address).Ignore();
        }
    }
}
