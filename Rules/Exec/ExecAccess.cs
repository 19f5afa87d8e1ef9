using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Frameworks;
using MesosOrleans.Values;

namespace MesosOrleans.Exec;

/// <summary>Decides who may exec. A caller must have the right to launch the task, so exec adds no right.</summary>
/// <param name="RequiresPrincipal">Whether the masters authenticate frameworks or HTTP.</param>
/// <param name="RootSubmissions"><c>--root_submissions</c>.</param>
/// <param name="Allows">Asks the ACLs about an action, a principal and an object.</param>
/// <param name="Knows">Whether a principal is in the silos' <c>--credentials</c>. An agent has logins of its own.</param>
internal sealed record ExecAccess(
    bool RequiresPrincipal, bool RootSubmissions, Func<AclAction, string?, string?, bool> Allows, Func<string, bool> Knows)
{
    private static readonly (ExecActions Call, AclAction Action)[] Guards =
    [
        (ExecActions.Launch, AclAction.LaunchSessionsAsUser), (ExecActions.Launch, AclAction.LaunchSessionsUnderUser),
        (ExecActions.AttachInput, AclAction.AttachInput), (ExecActions.AttachOutput, AclAction.AttachOutput),
        (ExecActions.Wait, AclAction.WaitNested), (ExecActions.Kill, AclAction.KillNested), (ExecActions.Remove, AclAction.RemoveNested),
        (ExecActions.LaunchContainer, AclAction.LaunchNestedAsUser), (ExecActions.LaunchContainer, AclAction.LaunchNestedUnderUser),
    ];

    /// <summary>What the caller may see. A refusal names no other user or role.</summary>
    public ViewRights Sight { get; init; } = ViewRights.All;

    public ExecRights Decide(string? principal, string user, IEnumerable<string> roles)
    {
        if (ValidateLaunch(principal, user, roles) is { } refusal) return new(principal, ExecActions.None, refusal);
        var denied = Array.FindAll(Guards, guard => !Allows(guard.Action, principal, user));
        var allowed = Guards.Select(guard => guard.Call).Except(denied.Select(guard => guard.Call))
            .Aggregate(ExecActions.None, (all, call) => all | call);
        var actions = string.Join(", ", denied.Select(guard => guard.Action));
        return new(principal, allowed, denied.Length == 0 ? "" : $"--acls denies {actions} for user '{user}'");
    }

    private string? ValidateLaunch(string? principal, string user, IEnumerable<string> roles)
    {
        if (principal is null && RequiresPrincipal) return "this cluster requires authentication; give a credential";
        if (principal is not null && !Knows(principal)) return "exec needs a principal of the silos' --credentials";
        if (!RootSubmissions && user == FrameworkValidation.Root) return "the task runs as root, and --root_submissions is off";
        if (!Allows(AclAction.RunTasks, principal, user)) return $"--acls denies run_tasks for {NameOfUser(user)}";
        return roles.FirstOrDefault(role => !Allows(AclAction.RegisterFrameworks, principal, role)) is { } denied
            ? $"--acls denies register_frameworks for {NameOfRole(denied)}"
            : null;
    }

    private string NameOfUser(string user) => Sight.HiddenBy(new(user, Resource.AnyRole)) is null ? $"user '{user}'" : "the task's user";

    private string NameOfRole(string role) => Sight.ShowsWorkOf(role) ? $"role '{role}'" : "the task's role";
}
