using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Wire;

namespace MesosOrleans.Authorization;

/// <summary>Has the <see cref="LaunchGate"/> judge a launch before it leaves the masters, and gives its tasks their grants.</summary>
internal static class GatedLaunches
{
    /// <summary>Whether the host must read the <see cref="RoleGrants"/> before it submits these calls.</summary>
    public static bool NeedGrants(FrameworkSubmission submission, TeamTable teams)
    {
        foreach (var call in submission.Calls.Items)
        {
            if (call is not FrameworkCall.Accept accept) continue;

            foreach (var task in accept.Tasks)
            {
                if (NeedGrants(task, submission.Framework)) return true;
                if (!IsBare(task) && teams.Of(task, submission.Framework) is [_, ..]) return true;
            }
        }

        return false;
    }

    /// <summary>Whether the host must read the <see cref="TeamAllowances"/> before it submits these calls.</summary>
    public static bool NeedAllowances(FrameworkSubmission submission, TeamTable teams) => !teams.IsEmpty
        && submission.Calls.Items.OfType<FrameworkCall.Accept>().SelectMany(accept => accept.Tasks)
            .Any(task => teams.Of(task, submission.Framework) is [_, ..]);

    public static bool NeedGrants(TaskInfo task, FrameworkInfo framework) =>
        !ProcessRequests.IsPlain(task) && RequestsOf(task, framework, TeamTable.None).Any(request => Privileges.NeededBy(request).Any());

    /// <summary>Replaces the tasks by ones with their grants, or returns why none of them may start.</summary>
    public static string? Admit(
        ref ReadOnlySpan<TaskInfo> tasks, FrameworkInfo framework, RoleGrants? grants, SlaveInfo agent, AgentAllowance? allowance,
        TeamTable? teams = null, TeamAllowances? allowances = null)
    {
        grants ??= RoleGrants.None;
        teams ??= TeamTable.None;
        TaskInfo[]? changed = null;
        for (var i = 0; i < tasks.Length; i++)
        {
            var identities = teams.Of(tasks[i], framework);
            if (identities.IsEmpty && ProcessRequests.IsPlain(tasks[i])) continue;

            HashSet<string> granted = [];
            foreach (var request in RequestsOf(tasks[i], framework, teams))
            {
                granted.UnionWith(grants.GrantedTo(request));
                if (LaunchGate.Validate(request, [.. granted, .. grants.AllowedOn(agent, allowance)]) is { } refusal) return refusal;
            }

            if (ExternalVolumes.CsiLaunches.Validate(tasks[i], agent, allowance) is { } lack) return lack;
            if (granted.Count == 0 && identities.IsEmpty) continue;

            var terms = TermsOf(tasks[i], identities, allowances);
            changed ??= tasks.ToArray();
            changed[i] = tasks[i] with { Grant = new([.. granted.Order(StringComparer.Ordinal)]) { Teams = identities, Terms = terms } };
        }

        if (changed is not null) tasks = changed;
        return null;
    }

    private static TeamTerms? TermsOf(TaskInfo task, ImmutableArray<TeamIdentity> identities, TeamAllowances? allowances) =>
        identities.IsEmpty ? null : allowances?.Of(task.Role ?? "*");

    /// <summary>No privilege changes anything for such a task of a team.</summary>
    private static bool IsBare(TaskInfo task) =>
        ProcessRequests.IsPlain(task)
        && task is { Command: null or { Uris.IsEmpty: true }, Executor: null or { Command.Uris.IsEmpty: true } };

    private static IEnumerable<ProcessRequest> RequestsOf(TaskInfo task, FrameworkInfo framework, TeamTable teams)
    {
        var sent = task with
        {
            Command = AsSent(task.Command),
            Container = AsSent(task.Container),
            Executor = task.Executor is { } executor
                ? executor with { Command = AsSent(executor.Command)!, Container = AsSent(executor.Container) }
                : null,
        };
        var taskUser = TaskValidation.UserOf(task, framework);
        var executorUser = TaskValidation.ExecutorUserOf(task, framework);
        var requests = ProcessRequests.OfTask(task, taskUser, executorUser).Concat(ProcessRequests.OfTask(sent, taskUser, executorUser));
        return requests.Select(teams.Mark);
    }

    // A containerizer gets a container's raw bytes if it has any, and a scheduler in C# can make those differ from its fields.
    private static ContainerInfo? AsSent(ContainerInfo? container) =>
        container is { Raw.IsEmpty: false } ? Reread(ContainerInfoCodec.Instance, container) : container;

    private static CommandInfo? AsSent(CommandInfo? command) => command?.Container is { Raw.IsEmpty: false } container
        ? command with { Container = Reread(CommandContainerInfoCodec.Instance, container) }
        : command;

    private static T Reread<T>(MessageCodec<T> codec, T message)
    {
        try
        {
            return codec.FromProtobuf(codec.ToProtobuf(message, Dialect.V0), Dialect.V0);
        }
        catch (MessageException)
        {
            // No containerizer can read these bytes either.
            return message;
        }
    }
}
