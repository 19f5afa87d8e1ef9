using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.GrainDirectory;

namespace MesosOrleans.Failover;

/// <summary>
/// Keeps a client's replies flowing to a grain. The gateway routes a reply by its directory cache, and the wrong silo drops it without
/// correcting that cache. An idle client sends only replies, and still hears the pings, so it would be removed without noticing anything.
/// </summary>
internal static partial class ReplyRoute
{
    /// <summary>Drops this silo's cache entry for the grain if it names another silo. The directory then decides again.</summary>
    public static void Repair(IGrainContext grain, ILogger log)
    {
        // Orleans does not expose its default cache, so a silo without a custom one has nothing to repair.
        if (grain.ActivationServices.GetService<IGrainDirectoryCache>() is { } cache
            && cache.LookUp(grain.GrainId, out var cached, out _) && cached.SiloAddress is { } silo
            && !silo.Equals(grain.Address.SiloAddress))
        {
            cache.Remove(grain.GrainId);
            LogStale(log, grain.GrainId, silo);
        }
    }

    [LoggerMessage(4620, LogLevel.Warning, "The directory cache placed {Grain} on {Silo}, but it runs here; the silo looks it up again")]
    private static partial void LogStale(ILogger log, GrainId grain, SiloAddress silo);
}
