using System.Collections.Immutable;

namespace MesosOrleans.Services;

/// <summary>
/// The service scheduler. Only silos may call it, because it believes the principal that it is given. Events and reads show only what is
/// stored, so no read is older than an event before it.
/// </summary>
[Alias("mesos.IServicesGrain")]
internal interface IServicesGrain : IGrainWithIntegerKey
{
    /// <summary>Reads all services, or only the one with this ID and its deployment.</summary>
    [Alias("Read")]
    Task<ServicesView> Read(string? serviceId = null);

    /// <summary>Reads as many of the services after this ID as fit in one answer. The last page has none.</summary>
    [Alias("ReadPage")]
    Task<ServicesView> ReadPage(string after);

    /// <summary>The last 50 versions, newest first. An unknown service has none.</summary>
    [Alias("Versions")]
    Task<ImmutableArray<ServiceDefinition>> Versions(string serviceId);

    /// <summary>Running and recently ended deployments, newest first.</summary>
    [Alias("Deployments")]
    Task<ImmutableArray<Deployment>> Deployments(string? serviceId = null);

    [Alias("FindDeployment")]
    Task<Deployment?> FindDeployment(string id);

    /// <summary>Waits a few seconds for events after the cursor. Without a cursor it returns the current one at once.</summary>
    [Alias("Events")]
    Task<ServiceEvents> Events(long? after);

    [Alias("Change"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> Change(ServiceChange change);

    [Alias("Kill"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> Kill(ServiceKill kill);

    [Alias("Promote"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> Promote(string deploymentId, string? principal);

    /// <summary>With <paramref name="revert"/>, the result has the deployment that undoes this one.</summary>
    [Alias("Cancel"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> Cancel(string deploymentId, bool revert, string? principal);

    [Alias("ResetDelay"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> ResetDelay(string serviceId, string? principal);
}

internal static class ServicesGrainKey
{
    /// <summary>A change cannot simply be repeated, so it waits out a failover of the registrar.</summary>
    public const string ChangeTimeout = "00:00:30";

    public static IServiceRoutesGrain ServiceRoutes(this IGrainFactory grains) => grains.GetGrain<IServiceRoutesGrain>(0);

    public static IVolumesGrain Volumes(this IGrainFactory grains) => grains.GetGrain<IVolumesGrain>(0);

    public static IServicesGrain Services(this IGrainFactory grains) => grains.GetGrain<IServicesGrain>(0);
}

/// <summary>The scheduler cannot answer now, and the caller should try again. A change may or may not have been stored.</summary>
[GenerateSerializer, Alias("mesos.ServicesUnavailableException")]
internal sealed class ServicesUnavailableException(string message) : Exception(message);

/// <summary>The services or jobs do not fit in one answer, so the caller must read pages.</summary>
[GenerateSerializer, Alias("mesos.AnswerTooLargeException")]
internal sealed class AnswerTooLargeException() : Exception("The answer is too large for one message. Upgrade all silos.");
