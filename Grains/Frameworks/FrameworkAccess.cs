using System.Collections.Immutable;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using Microsoft.Extensions.Logging;
using static MesosOrleans.Frameworks.FrameworkLog;

namespace MesosOrleans.Frameworks;

/// <summary>What the framework's principal may do, and what others may do to the framework (rule 19.12).</summary>
internal sealed class FrameworkAccess(FrameworkId id, FrameworkStore store, AuthorizationService acls, MasterSettings settings, ILogger log)
{
    public bool IsHosted => store.State.Principal == HostedFramework.Principal;

    /// <summary>As whom the scheduler was authenticated; without authentication, as whom it says it is.</summary>
    private string? Principal => store.State.Principal ?? store.State.Info?.Principal;

    /// <summary>
    /// A scheduler that speaks HTTP was authenticated by the silo that subscribes for it; a session, where the call has one, says more than
    /// its sender.
    /// </summary>
    public static string? PrincipalOf(SchedulerSubscription subscription) =>
        HostedFramework.IsClaimedBy(subscription) ? HostedFramework.Principal : Caller.Principal ?? subscription.Http?.Principal;

    public string? HiddenBy(TaskSummary task, string principal) => store.State.Info is { } info
        ? acls.ViewOf(principal).Rights.HiddenBy(info, WorkOwner.Of(info, task))
        : acls.AllowsAll(AclAction.ViewTasks, principal) ? null : AclAction.ViewTasks.Name;

    public void DemandKill(TaskSummary? task, string? asker)
    {
        if (asker is not null && acls.RefuseForOwner(KillDenial(task, acls.WorkOf(asker))) is { } denial)
        {
            throw new NotAuthorizedException($"principal {asker} may not kill tasks of framework {id}: {denial}");
        }
    }

    public void DemandShutdown(string? asker)
    {
        var rights = acls.WorkOf(asker);
        if (asker is not null
            && acls.RefuseForOwner(IsHosted ? rights.ToShutDown() : rights.Check(AclAction.ShutdownFrameworks, Principal)) is { } denial)
        {
            throw new NotAuthorizedException($"principal {asker} may not end framework {id}: {denial}");
        }
    }

    public bool Allows(AclAction action, string? target) => IsHosted || acls.Allows(action, Principal, target);

    public string? Forbids(SchedulerSubscription subscription, string? principal, string? owner) =>
        HostedFramework.IsClaimedBy(subscription) ? null
        : new[] { principal, owner, subscription.Info.Principal }.Contains(HostedFramework.Principal) ? HostedFramework.Refusal
        : Forbids(subscription.Info, principal, owner) ?? ForbidsChangeOfUser(subscription.Info);

    public string? Forbids(FrameworkInfo info, string? principal, string? owner) =>
        FrameworkValidation.JudgePrincipal(info, principal, owner)
        ?? (info.AllRoles().FirstOrDefault(role => !acls.Allows(AclAction.RegisterFrameworks, principal ?? info.Principal, role))
            is { } role ? $"Not authorized to use role '{role}'" : null);

    public string? Forbids(TaskInfo task)
    {
        // The principal may have lost a role since it subscribed.
        if (TaskSecrets.AreUsedBy(task)
            && store.State.Info!.AllRoles().FirstOrDefault(role => !Allows(AclAction.RegisterFrameworks, role)) is { } lost)
        {
            return $"Not authorized to use the secrets of role '{lost}'";
        }

        var framework = store.State.Info!;
        if (GatedLaunches.NeedGrants(task, framework)
            && framework.AllRoles().FirstOrDefault(one => !Allows(AclAction.RegisterFrameworks, one)) is { } role)
        {
            return $"Not authorized to use the privileges of role '{role}'";
        }

        return ForbidsUser(TaskValidation.UserOf(task, framework)) ?? ForbidsUser(TaskValidation.ExecutorUserOf(task, framework));
    }

    /// <summary>Tasks that were authorized under the former user may still be on their way, and would start as the new one.</summary>
    private string? ForbidsChangeOfUser(FrameworkInfo next)
    {
        if (store.State.Info is not { } former || former.User == next.User) return null;

        var refusal = ForbidsUser(WorkOwner.Of(next, null, null).User);
        return refusal is null ? null : $"{refusal}: subscribe with the framework's former user '{former.User}'";
    }

    private string? ForbidsUser(string user)
    {
        if (FrameworkValidation.ValidateUser(user) is { } problem) return problem;

        if (!settings.RootSubmissions && user == FrameworkValidation.Root)
        {
            LogRootRefused(log, Principal ?? "(nobody)", AclAction.RunTasks.Name, user);
        }
        else if (Allows(AclAction.RunTasks, user))
        {
            return null;
        }

        return $"Not authorized to launch as user '{user}'";
    }

    private AclDenial? KillDenial(TaskSummary? task, WorkRights rights) => !IsHosted ? rights.Check(AclAction.KillTasks, Principal)
        : task is not null
            ? rights.ToActOn(store.State.Info is { } info ? WorkOwner.Of(info, task) : null, AclAction.KillTasks)
        : null;
}
