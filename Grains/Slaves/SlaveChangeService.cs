using MesosOrleans.Protocol;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Services;
using Orleans.Services;

namespace MesosOrleans.Slaves;

/// <summary>See <see cref="SlaveChangeLog.Read"/>.</summary>
[GenerateSerializer, Immutable, Alias("mesos.SlaveChanges")]
internal sealed record SlaveChanges([property: Id(0)] long Next, [property: Id(1)] SlaveId[]? Slaves);

/// <summary>Serves the <see cref="SlaveChangeLog"/> of one silo.</summary>
[Alias("mesos.ISlaveChangeService")]
internal interface ISlaveChangeService : IGrainService
{
    [Alias("Read")]
    Task<SlaveChanges> Read(long? position);
}

internal sealed class SlaveChangeService(GrainId id, Orleans.Runtime.Silo silo, ILoggerFactory loggers, SlaveChangeLog changes)
    : GrainService(id, silo, loggers), ISlaveChangeService
{
    public Task<SlaveChanges> Read(long? position)
    {
        var (next, slaves) = changes.Read(position);
        return Task.FromResult(new SlaveChanges(next, slaves));
    }
}

internal sealed class SlaveChangeClient(IServiceProvider services) : GrainServiceClient<ISlaveChangeService>(services)
{
    public Task<SlaveChanges> Read(SiloAddress silo, long? position) => GetGrainService(silo).Read(position);
}
