using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;

namespace MesosOrleans.Authorization;

/// <summary>An action that the ACLs deny. A null target means every object.</summary>
internal sealed record AclDenial(AclAction Action, string? Principal, string? Target)
{
    public override string ToString() => $"--acls denies {Action} "
        + (Target is null ? "" : $"with {Action.Object[..^1].Replace('_', ' ')} '{Target}' ") + $"to principal {Principal ?? "(nobody)"}";
}

/// <summary>
/// What one principal may do to services and jobs, and to their tasks and volumes. A principal owns the work that it could launch itself.
/// Each method returns null if the action is allowed.
/// </summary>
internal sealed class WorkRights(Acls acls, string? principal)
{
    private static readonly AclAction[] LaunchActions = [AclAction.RegisterFrameworks, AclAction.RunTasks];

    /// <summary>The ACLs without their default, so that they allow only what a rule grants.</summary>
    private Acls Granted => acls with { Permissive = false };

    /// <summary>A principal that can launch nothing is a reader.</summary>
    public AclDenial? ToChangeAny() => FirstDenied(rules => rules.AllowsAny);

    public AclDenial? ToChangeAll() => FirstDenied(rules => rules.AllowsAll);

    public AclDenial? ToChange(WorkOwner owner, bool hasVolumes = false) =>
        Check(AclAction.RegisterFrameworks, owner.Role) ?? Check(AclAction.RunTasks, owner.User)
        ?? (hasVolumes ? Check(AclAction.ReserveResources, owner.Role) ?? Check(AclAction.CreateVolumes, owner.Role) : null);

    /// <summary>
    /// Decides an action whose object would be the shared framework's principal, such as <c>kill_tasks</c>. A rule that grants it for all
    /// objects makes an operator. Anyone else must own the work, and only ownership by a rule outweighs a denial of the action.
    /// </summary>
    public AclDenial? ToActOn(WorkOwner? owner, AclAction action) => Authorizer.AllowsAll(Granted, action, principal) ? null
        : owner is not { } known ? ToChangeAll() ?? Check(action, HostedFramework.Principal)
        : ToChange(known) ?? (IsGranted(AclAction.RunTasks, known.User) || IsGranted(AclAction.RegisterFrameworks, known.Role)
            ? null
            : Check(action, HostedFramework.Principal));

    /// <summary>The end of the shared framework kills every team's tasks.</summary>
    public AclDenial? ToShutDown() => Check(AclAction.ShutdownFrameworks, HostedFramework.Principal)
        ?? (IsGranted(AclAction.ShutdownFrameworks, HostedFramework.Principal) || ToChangeAll() is null
            ? null
            : new(AclAction.ShutdownFrameworks, principal, HostedFramework.Principal));

    public AclDenial? Check(AclAction action, string? target) =>
        Authorizer.Allows(acls, AuthorizationRequest.Of(action, principal, target)) ? null : new(action, principal, target);

    private bool IsGranted(AclAction action, string target) =>
        Authorizer.Allows(Granted, AuthorizationRequest.Of(action, principal, target));

    private AclDenial? FirstDenied(Func<NameRules, bool> suffices) =>
        Array.Find(LaunchActions, action => !suffices(Authorizer.RulesOf(acls, action, principal))) is { } denied
            ? new(denied, principal, null)
            : null;
}
