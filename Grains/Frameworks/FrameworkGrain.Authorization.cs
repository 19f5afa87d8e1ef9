using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Tasks;

namespace MesosOrleans.Frameworks;

/// <summary>What the framework's principal may do, and others to the framework (rule 19.12: asked as Mesos 0.20 does).</summary>
public sealed partial class FrameworkGrain : ITaskAccessGrain
{
    /// <summary>As whom the scheduler was authenticated; without authentication, as whom it says it is.</summary>
    private string? Principal => _state.State.Principal ?? _state.State.Info?.Principal;

    private bool IsHosted => _state.State.Principal == HostedFramework.Principal;

    Task<string?> ITaskAccessGrain.HiddenBy(TaskSummary task, string principal) => Task.FromResult(_state.State.Info is { } info
        ? _authorization.ViewOf(principal).Rights.HiddenBy(info, WorkOwner.Of(info, task))
        : _authorization.AllowsAll(AclAction.ViewTasks, principal) ? null : AclAction.ViewTasks.Name);

    public Task<bool> KillTask(TaskId task, string? asker)
    {
        if (asker is not null && _authorization.Refuse(KillDenial(task, _authorization.WorkOf(asker))) is { } denial)
        {
            throw new NotAuthorizedException($"principal {asker} may not kill tasks of framework {Id}: {denial}");
        }

        var known = _machine.Find(task) is { State: var state } && !state.IsTerminal() && _machine.Kill(task, null, null, Now, _effects);
        CarryOut();
        return Task.FromResult(known);
    }

    public async Task<Receipt> Shutdown(string? asker)
    {
        var rights = _authorization.WorkOf(asker);
        if (asker is not null
            && _authorization.Refuse(IsHosted ? rights.ToShutDown() : rights.Check(AclAction.ShutdownFrameworks, Principal)) is { } denial)
        {
            throw new NotAuthorizedException($"principal {asker} may not end framework {Id}: {denial}");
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

    private AclDenial? KillDenial(TaskId id, WorkRights rights) => !IsHosted ? rights.Check(AclAction.KillTasks, Principal)
        : _machine.Find(id) is { } task
            ? rights.ToActOn(_state.State.Info is { } info ? WorkOwner.Of(info, task) : null, AclAction.KillTasks)
        : null;

    private bool Allows(AclAction action, string? target) => IsHosted || _authorization.Allows(action, Principal, target);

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
