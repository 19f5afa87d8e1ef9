using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Slaves;
using MesosOrleans.Values;

namespace MesosOrleans.Authorization;

/// <summary>
/// What the <c>view_*</c> rules let one principal see (Mesos 1.11 <c>src/master/readonly_handler.cpp</c>). A task or an executor is
/// shown only if its framework is shown too.
/// </summary>
public sealed class ViewFilter(Acls acls, string? principal)
{
    public static ViewFilter None { get; } = new(Acls.Empty, null);

    public bool HidesAny { get; } = !AclAction.Views.All(action => Authorizer.AllowsAll(acls, action, principal));

    public bool ShowsRole(string role) => Allows(AclAction.ViewRoles, role);

    public bool Shows(FrameworkInfo framework) => Allows(AclAction.ViewFrameworks, UserOf(null, framework));

    /// <summary>The IDs of live frameworks stay, because only their grains know their users.</summary>
    public RegistryView Apply(RegistryView registry) =>
        HidesAny ? registry with { Slaves = [.. registry.Slaves.Select(Apply)], Completed = Apply(registry.Completed) } : registry;

    public ImmutableArray<FrameworkView> Apply(ImmutableArray<FrameworkView> frameworks) =>
    [
        .. frameworks.Where(framework => Shows(framework.Info)).Select(framework => framework with
        {
            Tasks = Apply(framework.Tasks, framework.Info),
            CompletedTasks = Apply(framework.CompletedTasks, framework.Info),
            UnreachableTasks = Apply(framework.UnreachableTasks, framework.Info),
            Offers = Apply(framework.Offers),
            Ended = framework.Ended is { } ended ? ended with { Tasks = Apply(ended.Tasks, framework.Info) } : null,
        }),
    ];

    /// <summary>Filters a page of a framework that is shown.</summary>
    public FrameworkPage Apply(FrameworkPage page, FrameworkInfo framework) => page with
    {
        Framework = page.Framework is { } head ? Apply([head])[0] : null,
        Tasks = Apply(page.Tasks, framework),
        CompletedTasks = Apply(page.CompletedTasks, framework),
        Offers = Apply(page.Offers),
        Ended = Apply(page.Ended, framework),
    };

    /// <summary>Drops the reservations of hidden roles, and the work of frameworks that are hidden or unknown.</summary>
    public SlaveView Apply(SlaveView slave, IReadOnlyDictionary<FrameworkId, FrameworkInfo> frameworks)
    {
        return slave with
        {
            Info = Apply(slave.Info),
            Total = Apply(slave.Total),
            Used = Apply(slave.Used),
            Offered = Apply(slave.Offered),
            HeldShares = Apply(slave.HeldShares),
            OfferedShares = Apply(slave.OfferedShares),
            Reservations = [.. slave.Reservations.Where(use => Shows(use.Resource))],
            Operations = [.. slave.Operations.Where(one => one.Operation.Resources.List.Concat(one.Operation.Source.List).All(Shows))],
            Tasks = [.. slave.Tasks.Where(task => IsShown(AclAction.ViewTasks, task.FrameworkId, task.User))],
            Executors = [.. slave.Executors.Where(one => IsShown(AclAction.ViewExecutors, one.FrameworkId, one.Command.User))],
        };

        bool IsShown(AclAction action, FrameworkId? id, string? user) =>
            id is { } known && frameworks.TryGetValue(known, out var owner) && Shows(owner) && Allows(action, UserOf(user, owner));
    }

    private ImmutableArray<TaskSummary> Apply(ImmutableArray<TaskSummary> tasks, FrameworkInfo framework) =>
        [.. tasks.Where(task => Allows(AclAction.ViewTasks, UserOf(task.User, framework)))];

    private ImmutableArray<FrameworkShare> Apply(ImmutableArray<FrameworkShare> shares) =>
        [.. shares.Where(share => ShowsRole(share.Holder.Role)).Select(share => share with { Resources = Apply(share.Resources) })];

    // An offer names executors without their users, so it keeps them only for a principal that may view all.
    private ImmutableArray<Offer> Apply(ImmutableArray<Offer> offers)
    {
        var showsAll = Authorizer.AllowsAll(acls, AclAction.ViewExecutors, principal);
        return [.. offers.Select(one => one with { Resources = Apply(one.Resources), ExecutorIds = showsAll ? one.ExecutorIds : [] })];
    }

    private SlaveInfo Apply(SlaveInfo info) => info with { Resources = Apply(info.Resources) };

    private Resources Apply(Resources resources) => resources.Where(Shows);

    private bool Shows(Resource resource) => resource.Reservations.All(reservation => ShowsRole(reservation.Role));

    private bool Allows(AclAction action, string target) => Authorizer.Allows(acls, AuthorizationRequest.Of(action, principal, target));

    private static string UserOf(string? own, FrameworkInfo framework) =>
        !string.IsNullOrEmpty(own) ? own : framework.User.Length > 0 ? framework.User : FrameworkValidation.Root;
}
