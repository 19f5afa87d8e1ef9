using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>The volume operations of the service scheduler. Only silos may call it, as with <see cref="IServicesGrain"/>.</summary>
[Alias("mesos.IVolumesGrain")]
internal interface IVolumesGrain : IGrainWithIntegerKey
{
    /// <summary>The newest operations of all services, or of one, newest first.</summary>
    [Alias("ReadOperations")]
    Task<ImmutableArray<VolumeOperation>> ReadOperations(string? serviceId);

    [Alias("FindOperation")]
    Task<VolumeOperation?> FindOperation(string id);

    [Alias("ReadBackups")]
    Task<BackupRecord?> ReadBackups(string serviceId);

    [Alias("StartOperation"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<VolumeResult> StartOperation(VolumeRequest request);

    [Alias("CancelOperation"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<VolumeResult> CancelOperation(string id, string? principal);
}
