using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Frameworks;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;

namespace MesosOrleans.Silo.Services;

/// <summary>Lets a principal change a service or job only if a framework of that principal could launch its tasks.</summary>
internal sealed class ServiceAccess(
    AuthenticationSettings authentication, AuthorizationService acls, MasterSettings settings, Security.SiloIdentity? identity = null)
    : IServiceAccess
{
    /// <summary>The user of a stored definition that names none. See <see cref="UnnamedUsers"/> for a new one.</summary>
    public string DefaultUser { get; } = settings.DefaultUser ?? UnnamedUsers.Nobody;

    public string FormerDefaultUser => Environment.UserName is { Length: > 0 } account ? account : FrameworkValidation.Root;

    /// <summary>Whether a submitted definition that names no user is given one.</summary>
    public bool FillsUsers => settings.DefaultUser is null;

    public bool MayUseRoot(string? principal, TaskTemplate task) =>
        settings.RootSubmissions && Owns(principal, new() { User = FrameworkValidation.Root, Role = task.Role });

    public bool KeepsImageUser(string? principal, TaskTemplate task) =>
        FillsUsers && Environment.IsPrivilegedProcess && MayUseRoot(principal, task);

    public WorkOwner OwnerOf(TaskTemplate task) => OwnersOf(task).First();

    /// <summary>The containers of a pod may have different users. A right to the pod needs that right to each of them.</summary>
    public IEnumerable<WorkOwner> OwnersOf(TaskTemplate task) =>
        task.Users().Select(user => new WorkOwner(string.IsNullOrEmpty(user) ? DefaultUser : user, task.Role));

    public string? Refusal(string? principal, TaskTemplate task, bool hasVolumes) =>
        Refusal(principal, Denial(principal, task, hasVolumes));

    /// <summary>Why the principal may change no service or job at all, or null.</summary>
    public string? ReaderRefusal(string? principal) => Refusal(principal, acls.WorkOf(principal).ToChangeAny());

    public bool Owns(string? principal, TaskTemplate? task) =>
        (task is null ? acls.WorkOf(principal).ToChangeAll() : Denial(principal, task, hasVolumes: false)) is null;

    public string? LaunchError(TaskTemplate task) =>
        !settings.RootSubmissions && OwnersOf(task).Any(owner => owner.User == FrameworkValidation.Root)
        ? "Not authorized to launch as user 'root', because --root_submissions is off: set 'user'"
        : ValidateRole(task.Role);

    /// <summary>The group in which a member's names are resolved. Null for everybody who is not in exactly one team.</summary>
    public string? GroupOf(string? principal) => identity?.View.GroupOf(principal);

    public bool IsGroupOfTeam(string id) => identity?.View.TeamWithGroup(id.TrimStart('/')) is not null;

    public string? NameRefusal(string? principal, string id, TaskTemplate task)
    {
        if (identity?.View.TeamWithGroup(TeamNames.FirstPartOf(id)) is not { } team) return null;
        if (IsGroupOfTeam(id)) return $"{id} is the group of a team: choose another name.";

        var mayEnter = TeamNames.FirstPartOf(task.Role) == team.Name || Owns(principal, task: null);
        return mayEnter ? null : $"/{team.Name} is the group of another team: choose a name outside it.";
    }

    public string? ValidateRole(string role) => FrameworkValidation.JudgeRole(role, settings);

    /// <summary>The <c>view_*</c> action that hides such work, or null.</summary>
    public string? HiddenBy(string? principal, TaskTemplate task) =>
        OwnersOf(task).Select(acls.ViewOf(principal).Rights.HiddenBy).FirstOrDefault(action => action is not null);

    public bool Shows(string? principal, TaskTemplate task) => HiddenBy(principal, task) is null;

    public bool Shows(string? principal, ServiceDefinition service) => Shows(principal, service.Task);

    public bool HidesAny(string? principal) => acls.ViewOf(principal).HidesAny;

    /// <summary>A principal also sees its own deployments of services that no longer exist.</summary>
    public bool Shows(string? principal, Deployment deployment, Func<string, bool> showsService)
    {
        if (principal is not null && deployment.Principal == principal) return true;

        return deployment is not { Actions: [], Jobs: [_, ..] } && ShowsOwners(principal, deployment)
            && deployment.Actions.All(action => showsService(action.ServiceId));
    }

    /// <summary>A change of groups alone, or of nothing, names no service by which to hide it. Others find it only by its ID.</summary>
    public bool Lists(string? principal, Deployment deployment) =>
        !deployment.Actions.IsEmpty || deployment.Principal == principal || !HidesAny(principal);

    /// <summary>Without stored owners, only the lock of a running deployment tells that its names have not changed hands.</summary>
    public bool ShowsOwners(string? principal, Deployment deployment) => deployment.Owners.IsEmpty
        ? deployment.EndedAt is null || deployment.Actions.IsEmpty || !HidesAny(principal)
        : deployment.Owners.All(owner => Shows(principal, owner.ToTask()));

    public ServicesView Filter(string? principal, ServicesView view)
    {
        if (!HidesAny(principal)) return view;
        var shown = view.Services.RemoveAll(app => !Shows(principal, app.Definition));
        var ids = shown.Select(app => app.Definition.Id).ToHashSet();
        var groups = ids.SelectMany(ServiceIds.Lineage).ToHashSet();
        return view with
        {
            Services = shown,
            Groups = [.. view.Groups.Where(group => groups.Contains(group.Id) || (principal is not null && group.Principal == principal))],
            Deployments = [.. view.Deployments.Where(one => Lists(principal, one) && Shows(principal, one, ids.Contains))],
        };
    }

    private AclDenial? Denial(string? principal, TaskTemplate task, bool hasVolumes) =>
        OwnersOf(task).Select(owner => acls.WorkOf(principal).ToChange(owner, hasVolumes)).FirstOrDefault(denial => denial is not null);

    private string? Refusal(string? principal, AclDenial? denial) =>
        principal is null && (authentication.Frameworks || authentication.Http) ? "This cluster requires authentication: give a credential"
        : acls.Refuse(denial) is { } rule ? $"Not authorized: {rule}"
        : null;
}
