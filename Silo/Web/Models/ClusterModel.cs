using System.Collections.Immutable;
using MesosOrleans.Allocation;
using MesosOrleans.Authorization;
using MesosOrleans.Following;
using MesosOrleans.Frameworks;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Quota;
using MesosOrleans.Values;

namespace MesosOrleans.Pages;

/// <summary>
/// What all pages of the web UI show, made once from one reading of the cluster for everybody who looks at it. Immutable. The tasks stand in one array, so that a hundred thousand of them cost an array of
/// references.
/// </summary>
public sealed class ClusterModel
{
    private ItemsById<(string Framework, string Task), TaskRow>? _tasksById;

    private ClusterModel()
    {
    }

    /// <summary>When it was read.</summary>
    public required DateTimeOffset At { get; init; }

    /// <summary>What was read.</summary>
    public required ClusterView View { get; init; }

    /// <summary>Who leads.</summary>
    public required MasterInfo Leader { get; init; }

    /// <summary>Slave IDs that are remembered as removed.</summary>
    public required int RemovedSlaves { get; init; }

    /// <summary>The cluster's scalars.</summary>
    public required IReadOnlyList<ResourceBar> Bars { get; init; }

    /// <summary>By their IDs.</summary>
    public required ImmutableArray<SlaveRow> Slaves { get; init; }

    /// <summary>Those that live, then those that have ended, the newest first.</summary>
    public required ImmutableArray<FrameworkRow> Frameworks { get; init; }

    /// <summary>Unfinished and remembered ones, of frameworks that live or have ended.</summary>
    public required TaskRow[] Tasks { get; init; }

    /// <summary>How many of <see cref="Tasks"/> are in each state.</summary>
    public required IReadOnlyDictionary<TaskState, int> States { get; init; }

    /// <summary>How many of the running tasks fail their health checks.</summary>
    public required int Unhealthy { get; init; }

    /// <summary>Those that were not answered yet.</summary>
    public required ImmutableArray<OfferRow> Offers { get; init; }

    /// <summary>By their names.</summary>
    public required ImmutableArray<RoleRow> Roles { get; init; }

    /// <summary>Builds the model of the same reading for a restricted viewer.</summary>
    internal Func<ViewFilter, ClusterModel> Filtered { get; private init; } = null!;

    /// <summary>Built when first asked for.</summary>
    internal ItemsById<(string Framework, string Task), TaskRow> TasksById => LazyInitializer.EnsureInitialized(
        ref _tasksById,
        () => new(Tasks, row => (row.Task.FrameworkId.Value, row.Task.TaskId.Value), hasEnded: row => row.Task.State.IsTerminal()));

    /// <summary>The model of a reading.</summary>
    /// <param name="view">What was read.</param>
    /// <param name="roles">Weights by role.</param>
    /// <param name="now">When.</param>
    /// <param name="usage">The roles' quota and use, if the allocator told.</param>
    /// <param name="history">Limits the rows. <see cref="View"/> stays whole, because event streams need every end.</param>
    /// <param name="health">Corrects the rows of services' tasks.</param>
    /// <param name="viewer">Hides roles. The view must already be filtered by it.</param>
    internal static ClusterModel Of(
        ClusterView view, IReadOnlyDictionary<string, double> roles, DateTimeOffset now, UsageReport? usage = null,
        HistoryLimits? history = null, ServiceHealth? health = null, ViewFilter? viewer = null)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(roles);
        var whole = view;
        view = history is null ? view : view.Trimmed(history);
        Resources total = default, used = default, offered = default;
        foreach (var slave in view.Slaves)
        {
            if (slave.RegisteredAt is not null)
            {
                // Without Flatten, the sums would grow with each labelled reservation, and merge the shared volumes of different agents.
                total += slave.Info.Resources;
                used += slave.Used.Flatten();
                offered += slave.Offered.Flatten();
            }
        }

        var tasks = TaskRows.Of(view, out var states, out var bySlave);
        for (var i = 0; health is not null && i < tasks.Length; i++)
        {
            tasks[i] = tasks[i] with { Task = health.Apply(tasks[i].Task) };
        }

        ImmutableArray<FrameworkRow> frameworks =
        [
            .. view.Frameworks.OrderByDescending(one => one.RegisteredAt).Select(one => Row(one, one.Active ? FrameworkStanding.Active : FrameworkStanding.Disconnected, total)),
            .. view.Registry.Completed.Reverse().Select(one => Row(one, FrameworkStanding.Completed, total)),
        ];
        return new ClusterModel
        {
            At = now,
            View = whole,
            Leader = view.Registry.Master,
            RemovedSlaves = view.Registry.RemovedSlaves,
            Bars = ResourceBar.Of(total, used, offered),
            Slaves = [.. view.Slaves
                .Select(slave => new SlaveRow(slave, bySlave.GetValueOrDefault(slave.Info.Id?.Value ?? ""), ResourceBar.Of(slave.Info.Resources, slave.Used, slave.Offered)))
                .OrderBy(row => row.View.Info.Hostname, Comparer<string>.Create(NaturalOrder.Compare)).ThenBy(row => row.Id, StringComparer.Ordinal)],
            Frameworks = frameworks,
            Tasks = tasks,
            States = states,
            Unhealthy = tasks.Count(row => row.IsUnhealthy),
            Offers = [.. view.Frameworks.SelectMany(framework => framework.Offers.Select(offer => new OfferRow(offer, framework.Info.Name)))],
            Roles = RolesOf(frameworks, roles, total, usage?.Roles ?? []).RemoveAll(role => viewer?.ShowsRole(role.Name) == false),
            Filtered = filter => Of(whole.Filtered(filter), roles, now, usage, history, health, filter),
        };
    }

    /// <summary>The task of that ID, the unfinished one if there are several; null if it is not remembered.</summary>
    public TaskRow? Task(string framework, string task) => TasksById.TryFind((framework, task), out var row) ? row : null;

    /// <summary>The framework of that ID; null if it is not remembered.</summary>
    public FrameworkRow? Framework(string id) => Frameworks.FirstOrDefault(row => row.Id == id);

    /// <summary>The slave of that ID; null if it is not part of the cluster.</summary>
    public SlaveRow? Slave(string id) => Slaves.FirstOrDefault(row => row.Id == id);

    private static FrameworkRow Row(FrameworkView view, FrameworkStanding state, Resources total)
    {
        var shares = state == FrameworkStanding.Completed ? [] : FrameworkPages.HeldBy(view);
        var held = FrameworkPages.Sum(shares);
        return new FrameworkRow(
            view.Info, state, view.RegisteredAt, view.UnregisteredAt, state == FrameworkStanding.Completed ? 0 : view.Tasks.Length, view.CompletedTasks.Length,
            view.Offers.Length, held, shares, Shares.Dominant(held, total))
        {
            DriverPid = view.DriverPid,
            RefusedCalls = view.RefusedCalls,
        };
    }

    private static ImmutableArray<RoleRow> RolesOf(
        ImmutableArray<FrameworkRow> frameworks, IReadOnlyDictionary<string, double> roles, Resources total,
        Dictionary<string, RoleUsage> usage)
    {
        var live = frameworks.Where(row => row.State != FrameworkStanding.Completed).ToArray();
        var members = live.SelectMany(row => row.Info.AllRoles().Select(role => (Role: role, Row: row))).ToLookup(member => member.Role, member => member.Row);
        var held = live.SelectMany(row => row.HeldAs)
            .SelectMany(share => RolePath.Upwards(share.Holder.Role), (share, role) => (share, role))
            .ToLookup(pair => pair.role, pair => pair.share);
        string[] names = [.. roles.Keys, .. members.Select(role => role.Key), .. held.Select(role => role.Key), .. usage.Keys];
        return [.. RolePath.WithAncestors(names).Select(role =>
        {
            var sum = FrameworkPages.Sum(held[role]);
            return new RoleRow(role, roles.GetValueOrDefault(role, 1), [.. members[role]], sum, Shares.Dominant(sum, total))
            {
                Usage = usage.GetValueOrDefault(role),
            };
        })];
    }
}
