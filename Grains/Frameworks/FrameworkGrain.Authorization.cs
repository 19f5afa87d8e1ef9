using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;

namespace MesosOrleans.Frameworks;

/// <summary>What the framework's principal may do, and others to the framework (rule 19.12: asked as Mesos 0.20 does).</summary>
public sealed partial class FrameworkGrain
{
    /// <summary>As whom the scheduler was authenticated; without authentication, as whom it says it is.</summary>
    private string? Principal => _state.State.Principal ?? _state.State.Info?.Principal;

    public Task<bool> KillTask(TaskId task, string? asker)
    {
        if (asker is not null && !_authorization.Allows(AclAction.KillTasks, asker, Principal))
        {
            throw new NotAuthorizedException($"principal {asker} may not kill tasks of framework {Id}");
        }

        var known = _machine.Find(task) is { State: var state } && !state.IsTerminal() && _machine.Kill(task, null, null, Now, _effects);
        CarryOut();
        return Task.FromResult(known);
    }

    public async Task<Receipt> Shutdown(string? asker)
    {
        if (asker is not null && !_authorization.Allows(AclAction.ShutdownFrameworks, asker, Principal))
        {
            throw new NotAuthorizedException($"principal {asker} may not end framework {Id}");
        }

        if (FrameworkTenure.HasEnded(_state.State))
        {
            return Receipt.Gone;
        }

        _instruments.UnregisterFramework.Add(1);
        await End(asker is null ? "an operator asked for it in the web UI" : $"principal {asker} asked for it");
        return Receipt.Taken;
    }

    /// <summary>A scheduler that speaks HTTP was authenticated by the silo that subscribes for it; a session, where the call has one, says more than its sender.</summary>
    private static string? PrincipalOf(SchedulerSubscription subscription) =>
        HostedFramework.IsClaimedBy(subscription) ? HostedFramework.Principal : Caller.Principal ?? subscription.Http?.Principal;

    private bool Allows(AclAction action, string? target) =>
        _state.State.Principal == HostedFramework.Principal || _authorization.Allows(action, Principal, target);

    private string? Forbids(SchedulerSubscription subscription, string? principal, string? owner) =>
        HostedFramework.IsClaimedBy(subscription) ? null
        : new[] { principal, owner, subscription.Info.Principal }.Contains(HostedFramework.Principal) ? HostedFramework.Refusal
        : Forbids(subscription.Info, principal, owner);

    private string? Forbids(FrameworkInfo info, string? principal, string? owner) => FrameworkValidation.JudgePrincipal(info, principal, owner)
        ?? (info.AllRoles().FirstOrDefault(role => !_authorization.Allows(AclAction.RegisterFrameworks, principal ?? info.Principal, role)) is { } role ? $"Not authorized to use role '{role}'" : null);

    private string? Forbids(TaskInfo task)
    {
        var user = TaskValidation.UserOf(task, _state.State.Info!);
        if (!_settings.RootSubmissions && user == FrameworkValidation.Root)
        {
            LogRootRefused(_log, Principal ?? "(nobody)", AclAction.RunTasks.Name, user);
        }
        else if (Allows(AclAction.RunTasks, user))
        {
            return null;
        }

        return $"Not authorized to launch as user '{user}'";
    }
}
