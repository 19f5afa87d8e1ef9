using Microsoft.Extensions.Logging;
using Orleans.Concurrency;
using Orleans.Runtime.GrainDirectory;
using Orleans.Services;

namespace MesosOrleans.Failover;

/// <summary>The receiver of <see cref="ReplyRoute"/> in each silo.</summary>
[Alias("mesos.IDirectoryCacheService")]
public interface IDirectoryCacheService : IGrainService
{
    /// <summary>Invalidates this silo's cache entry for the grain if it names another silo.</summary>
    [Alias("Verify"), OneWay]
    Task Verify(GrainAddress activation);
}

/// <inheritdoc cref="IDirectoryCacheService"/>
public sealed partial class DirectoryCacheService(GrainId id, Orleans.Runtime.Silo silo, ILoggerFactory loggers, IGrainDirectoryCache cache)
    : GrainService(id, silo, loggers), IDirectoryCacheService
{
    private readonly ILogger _log = loggers.CreateLogger<DirectoryCacheService>();

    /// <inheritdoc/>
    public Task Verify(GrainAddress activation)
    {
        // The entry is removed and not replaced: the sender may be a stale activation, and only the directory knows.
        if (cache.LookUp(activation.GrainId, out var cached, out _) && !Equals(cached.SiloAddress, activation.SiloAddress))
        {
            cache.Remove(activation.GrainId);
            LogStale(_log, activation.GrainId, cached.SiloAddress, activation.SiloAddress);
        }

        return Task.CompletedTask;
    }

    [LoggerMessage(4620, LogLevel.Information, "The directory cache placed {Grain} on {Cached} instead of {Silo} and is corrected")]
    private static partial void LogStale(ILogger log, GrainId grain, SiloAddress? cached, SiloAddress? silo);
}
