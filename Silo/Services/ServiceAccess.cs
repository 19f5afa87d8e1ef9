using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Frameworks;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Services;

/// <summary>Lets a principal change a service or job only if a framework of that principal could launch its tasks.</summary>
internal sealed class ServiceAccess(AuthenticationSettings authentication, AuthorizationService acls, MasterSettings settings)
    : IServiceAccess
{
    /// <summary>The scheduler's own user, as with Marathon and the SDK.</summary>
    public string DefaultUser { get; } = Environment.UserName is { Length: > 0 } user ? user : FrameworkValidation.Root;

    /// <summary>Whether the caller is authenticated as a framework would have to be.</summary>
    public bool MayChange(string? principal) => principal is not null || !(authentication.Frameworks || authentication.Http);

    public string? Refusal(string? principal, TaskTemplate task, bool hasVolumes)
    {
        if (!MayChange(principal)) return "This cluster requires authentication: give a credential";
        return RoleRefusal(principal, task.Role) ?? Denial(AclAction.RunTasks, principal, "user", UserOf(task))
            ?? (hasVolumes ? VolumeRefusal(principal, task.Role) : null);
    }

    public string? LaunchError(TaskTemplate task) => !settings.RootSubmissions && UserOf(task) == FrameworkValidation.Root
        ? "Not authorized to launch as user 'root', because --root_submissions is off: set 'user'"
        : ValidateRole(task.Role);

    public string? ValidateRole(string role) => FrameworkValidation.JudgeRole(role, settings);

    public string? RoleRefusal(string? principal, string role) => Denial(AclAction.RegisterFrameworks, principal, "role", role);

    /// <summary>Whether the <c>view_*</c> rules show such tasks.</summary>
    public bool Shows(string? principal, TaskTemplate task) =>
        acls.WouldAllow(AclAction.ViewFrameworks, principal, UserOf(task)) && acls.WouldAllow(AclAction.ViewTasks, principal, UserOf(task))
        && (task.Role == "*" || acls.WouldAllow(AclAction.ViewRoles, principal, task.Role));

    public bool Shows(string? principal, ServiceDefinition service) => Shows(principal, service.Task);

    public bool HidesAny(string? principal) => acls.ViewOf(principal).HidesAny;

    private string UserOf(TaskTemplate task) => string.IsNullOrEmpty(task.User) ? DefaultUser : task.User;

    private string? VolumeRefusal(string? principal, string role) =>
        Denial(AclAction.ReserveResources, principal, "role", role) ?? Denial(AclAction.CreateVolumes, principal, "role", role);

    private string? Denial(AclAction action, string? principal, string kind, string target) => acls.Allows(action, principal, target)
        ? null
        : $"Not authorized: --acls denies {action} with {kind} '{target}' to principal {principal ?? "(nobody)"}";
}
