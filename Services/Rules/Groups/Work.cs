using MesosOrleans.Services.Definitions;
using MesosOrleans.Services.Jobs;

namespace MesosOrleans.Services;

/// <summary>A service or a job, for the rules that treat both alike.</summary>
/// <param name="Id">Absolute, also for a job.</param>
/// <param name="Task">What it runs.</param>
/// <param name="Principal">Who made this version.</param>
internal sealed record Work(string Id, TaskTemplate Task, string? Principal)
{
    public bool IsJob { get; private init; }

    public string Group => ServiceIds.Parent(Id);

    public static Work Of(ServiceDefinition service) => new(service.Id, service.Task, service.Principal);

    public static Work Of(JobDefinition job) => new(ServiceIds.Root + job.Id, job.Task, job.Principal) { IsJob = true };

    /// <summary>Teams can share a group, so being in one does not make work trust its neighbours.</summary>
    public bool HasSameOwner(Work other, string defaultUser) =>
        HasSameRole(other) && (Principal == other.Principal || HasSameUser(other, defaultUser));

    public bool HasSameUser(Work other, string defaultUser) => (Task.User ?? defaultUser) == (other.Task.User ?? defaultUser);

    /// <summary>A volume moves a service from the role "*" to another.</summary>
    public bool HasSameRole(Work other) => Plain(Task.Role) == Plain(other.Task.Role);

    public static string Plain(string role) => role == ChangePlan.VolumeRole ? "*" : role;
}
