using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using MesosOrleans.Values;

namespace MesosOrleans.Http.Operators;

/// <summary>The cluster in the words of the operator API of Mesos 1.x.</summary>
internal static class MasterAnswers
{
    public static StatePart State(ClusterView view, ExecutorsPart executors) => new()
    {
        GetTasks = Tasks(view),
        GetExecutors = executors,
        GetFrameworks = Frameworks(view),
        GetAgents = Agents(view.Slaves),
    };

    /// <summary>What a framework that has ended had not finished is completed with it.</summary>
    public static TasksPart Tasks(ClusterView view)
    {
        var (tasks, completed) = (ImmutableArray.CreateBuilder<TaskSummary>(), ImmutableArray.CreateBuilder<TaskSummary>());
        foreach (var framework in view.Frameworks)
        {
            tasks.AddRange(framework.Tasks);
            completed.AddRange(framework.CompletedTasks.Select(task => task.AsListed(framework.Info)));
        }

        foreach (var framework in view.Registry.Completed)
        {
            completed.AddRange(framework.CompletedTasks.Select(task => task.AsListed(framework.Info)));
            completed.AddRange(framework.Tasks);
        }

        return new TasksPart
        {
            Tasks = tasks.DrainToImmutable(),
            CompletedTasks = completed.DrainToImmutable(),
            UnreachableTasks = [.. view.Frameworks.SelectMany(framework => framework.UnreachableTasks)],
        };
    }

    public static FrameworksPart Frameworks(ClusterView view) => new()
    {
        Frameworks = [.. view.Frameworks.Select(Framework)],
        CompletedFrameworks = [.. view.Registry.Completed.Select(Framework)],
    };

    public static FrameworkPart Framework(FrameworkView framework)
    {
        Resources allocated = default, offered = default;
        foreach (var task in framework.Tasks)
        {
            if (!task.State.IsTerminal())
            {
                allocated += task.Resources;
            }
        }

        foreach (var offer in framework.Offers)
        {
            offered += offer.Resources;
        }

        return new FrameworkPart(framework.Info, framework.Active, framework.Active || framework.IsDeactivated, Recovered: false)
        {
            RegisteredTime = Since1970(framework.RegisteredAt),
            ReregisteredTime = framework.ReregisteredAt == framework.RegisteredAt ? null : Since1970(framework.ReregisteredAt),
            UnregisteredTime = Since1970(framework.UnregisteredAt),
            Offers = framework.Offers,
            InverseOffers = [.. framework.InverseOffers.Select(InverseOfferMessage.Of)],
            AllocatedResources = allocated,
            OfferedResources = offered,
        };
    }

    /// <param name="slaves">All that are admitted.</param>
    public static AgentsPart Agents(IReadOnlyCollection<SlaveView> slaves) => new()
    {
        Agents = [.. slaves.Where(slave => slave.RegisteredAt is not null).Select(Agent)],
        RecoveredAgents = [.. slaves.Where(slave => slave is { RegisteredAt: null, UnreachableSince: null }).Select(slave => slave.Info)],
    };

    public static AgentPart Agent(SlaveView slave) => new(slave.Info, slave.Connected, MesosRelease.OfApis)
    {
        Pid = StateDocuments.PidOf(slave.Info),
        RegisteredTime = Since1970(slave.RegisteredAt),
        ReregisteredTime = Since1970(slave.ReregisteredAt),
        TotalResources = slave.Total,
        AllocatedResources = slave.Used,
        OfferedResources = slave.Offered,
        Deactivated = slave.IsDeactivated,
        DrainInfo = slave.Drain is { } drain ? new DrainPart(drain.IsDone ? DrainState.Drained : DrainState.Draining, new DrainConfigPart(drain.MarksGone) { MaxGracePeriod = drain.MaxGracePeriod }) : null,
        EstimatedDrainStartTime = Since1970(slave.Drain?.Since),
    };

    /// <param name="slaves">With their executors.</param>
    public static ExecutorsPart Executors(IEnumerable<SlaveView> slaves) =>
        new() { Executors = [.. slaves.SelectMany(slave => slave.Executors, (slave, executor) => new ExecutorPart(executor with { Command = executor.Command.Concealed() }, slave.Info.Id!.Value))] };

    public static RolesPart Roles(IEnumerable<RoleView> roles) =>
        new() { Roles = [.. roles.Select(role => new RolePart(role.Name, role.Weight) { Frameworks = role.Frameworks, Resources = role.Held })] };

    public static WeightsPart Weights(IReadOnlyDictionary<string, double> roles) =>
        new() { WeightInfos = [.. roles.OrderBy(role => role.Key, StringComparer.Ordinal).Select(role => new WeightPart(role.Value) { Role = role.Key })] };

    /// <param name="leader">Who leads.</param>
    /// <param name="asked">Who answers; it knows only of itself when it was started.</param>
    public static MasterPart Master(MasterInfo leader, SiloFacts asked) => new()
    {
        MasterInfo = MasterInfoMessage.Of(leader, MesosRelease.OfApis),
        StartTime = leader.Pid == asked.Pid ? StateDocuments.Seconds(asked.StartedAt) : null,
        ElectedTime = StateDocuments.Seconds(leader.ElectedAt),
    };

    private static TimeSpan? Since1970(DateTimeOffset? time) => time - DateTimeOffset.UnixEpoch;
}
