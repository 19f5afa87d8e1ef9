using System.Collections.Immutable;
using MesosOrleans.Routing;
using MesosOrleans.Services.Jobs;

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

    /// <summary>The first parts of the IDs of a team's services and jobs that lie outside its group, if the principal sees them.</summary>
    [Alias("ReadOuterNames")]
    Task<ImmutableArray<string>> ReadOuterNames(string? principal, string team);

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

    /// <summary>Chooses the volumes of this task or instance among those that each may have a copy's newest data.</summary>
    [Alias("KeepVolumes"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> KeepVolumes(string id, string? principal);

    [Alias("Promote"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> Promote(string deploymentId, string? principal);

    /// <summary>With <paramref name="revert"/>, the result has the deployment that undoes this one.</summary>
    [Alias("Cancel"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> Cancel(string deploymentId, bool revert, string? principal);

    [Alias("ResetDelay"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> ResetDelay(string serviceId, string? principal);

    /// <summary>Reads all jobs sorted by ID, or only the one with this ID.</summary>
    [Alias("ReadJobs")]
    Task<ImmutableArray<Job>> ReadJobs(string? id = null);

    /// <summary>Reads as many of the jobs after this ID as fit in one answer. The last page has none.</summary>
    [Alias("ReadJobsPage")]
    Task<ImmutableArray<Job>> ReadJobsPage(string after);

    /// <summary>Reads the jobs that have given way to new work, oldest first, or only the one with this ID.</summary>
    [Alias("ReadExpiredJobs")]
    Task<ImmutableArray<ExpiredJob>> ReadExpiredJobs(string? id);

    [Alias("ChangeJob"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<JobResult> ChangeJob(JobChange change);

    /// <summary>Reads the first entries that the principal may see, in the order of the queue.</summary>
    [Alias("ReadQueue")]
    Task<QueueView> ReadQueue(string? principal);

    /// <summary>Returns null if the run is no array, or its outcomes are not kept.</summary>
    [Alias("ReadIndices")]
    Task<IndexPage?> ReadIndices(IndexQuery query);

    /// <summary>Sums what the principal may see, from the start of that day in UTC.</summary>
    [Alias("ReadUsage")]
    Task<ImmutableArray<WorkUsage>> ReadUsage(string? principal, DateTimeOffset since);

    [Alias("ReadQueueGrants")]
    Task<ImmutableArray<QueueGrant>> ReadQueueGrants();

    /// <summary>Null removes the role's grant.</summary>
    [Alias("SetQueueGrant"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> SetQueueGrant(string role, QueueGrant? grant);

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

    /// <summary>Waits up to a second for changed services. The scheduler delays the kills of those that a router is behind on.</summary>
    [Alias("ReadRoutes")]
    Task<RouteUpdate?> ReadRoutes(RouteCursor cursor, string[] lagging);

    [Alias("ReadGrants")]
    Task<PublishGrant[]> ReadGrants();

    /// <summary>Replaces or removes a role's grant. The caller checks the right to do so.</summary>
    [Alias("SetGrant"), ResponseTimeout(ServicesGrainKey.ChangeTimeout)]
    Task<ServiceResult> SetGrant(string role, PublishGrant? grant);
}

internal static class ServicesGrainKey
{
    /// <summary>A change cannot simply be repeated, so it waits out a failover of the registrar.</summary>
    public const string ChangeTimeout = "00:00:30";

    public static IServicesGrain Services(this IGrainFactory grains) => grains.GetGrain<IServicesGrain>(0);
}

/// <summary>The scheduler cannot answer now, and the caller should try again. A change may or may not have been stored.</summary>
[GenerateSerializer, Alias("mesos.ServicesUnavailableException")]
internal sealed class ServicesUnavailableException(string message) : Exception(message);

/// <summary>The services or jobs do not fit in one answer, so the caller must read pages.</summary>
[GenerateSerializer, Alias("mesos.AnswerTooLargeException")]
internal sealed class AnswerTooLargeException() : Exception("The answer is too large for one message.");
