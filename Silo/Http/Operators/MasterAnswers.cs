using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Http.Later;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;

namespace MesosOrleans.Http.Operators;

/// <summary>The cluster in the words of the operator API of Mesos 1.x.</summary>
internal static class MasterAnswers
{
    private static readonly ImmutableArray<AgentCapability> AgentCapabilities =
        [.. Enum.GetValues<AgentCapabilityType>().Except([AgentCapabilityType.Unknown]).Select(type => new AgentCapability(type))];

    public static StatePart State(ClusterView view, ExecutorsPart executors) => new()
    {
        GetTasks = Tasks(view),
        GetExecutors = executors,
        GetFrameworks = Frameworks(view, executors.Executors.Select(executor => executor.ExecutorInfo)),
        GetAgents = Agents(view.Slaves),
    };

    /// <summary>What a framework that has ended had not finished is completed with it.</summary>
    public static TasksPart Tasks(ClusterView view)
    {
        var (tasks, completed) = (ImmutableArray.CreateBuilder<TaskSummary>(), ImmutableArray.CreateBuilder<TaskSummary>());
        foreach (var framework in view.Frameworks)
        {
            tasks.AddRange(framework.Tasks.Select(WithUpdateState));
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
            CompletedTasks = [.. completed.Select(WithUpdateState)],
            UnreachableTasks = [.. view.Frameworks.SelectMany(framework => framework.UnreachableTasks).Select(WithUpdateState)],
        };

        static TaskSummary WithUpdateState(TaskSummary task) => task with { StatusUpdateState = task.Statuses.LastOrDefault()?.State };
    }

    public static FrameworksPart Frameworks(ClusterView view, IEnumerable<ExecutorInfo> executors)
    {
        var byFramework = executors.ToLookup(executor => executor.FrameworkId);
        return new()
        {
            Frameworks = [.. view.Frameworks.Select(framework => Framework(framework, byFramework[framework.Info.Id]))],
            CompletedFrameworks = [.. view.Registry.Completed.Select(framework => Framework(framework))],
        };
    }

    public static FrameworkPart Framework(FrameworkView framework, params IEnumerable<ExecutorInfo> executors)
    {
        var used = framework.Tasks.Where(task => !task.State.IsTerminal()).Select(task => (task.Role, task.Resources))
            .Concat(executors.Select(executor => (executor.Role, executor.Resources)));

        return new FrameworkPart(framework.Info, framework.Active, framework.Active || framework.IsDeactivated, Recovered: false)
        {
            RegisteredTime = Since1970(framework.RegisteredAt),
            ReregisteredTime = Since1970(framework.ReregisteredAt),
            UnregisteredTime = Since1970(framework.UnregisteredAt),
            Offers = [.. framework.Offers.Select(offer => OfferMessage.Of(offer, offer.Role))],
            InverseOffers = [.. framework.InverseOffers.Select(InverseOfferMessage.Of)],
            AllocatedResources = AllocatedResources.ByRole(used),
            OfferedResources = AllocatedResources.ByRole(framework.Offers.Select(offer => ((string?)offer.Role, offer.Resources))),
        };
    }

    /// <param name="slaves">All that are admitted.</param>
    public static AgentsPart Agents(IReadOnlyCollection<SlaveView> slaves) => new()
    {
        Agents = [.. slaves.Where(slave => slave.RegisteredAt is not null).Select(Agent)],
        RecoveredAgents = [.. slaves.Where(slave => slave is { RegisteredAt: null, UnreachableSince: null }).Select(slave => slave.Info)],
    };

    public static AgentPart Agent(SlaveView slave) => new(slave.Info, slave.Connected, slave.Info.MesosVersion ?? MesosRelease.OfApis)
    {
        Pid = StateDocuments.PidOf(slave.Info),
        RegisteredTime = Since1970(slave.RegisteredAt),
        ReregisteredTime = Since1970(slave.ReregisteredAt),
        TotalResources = slave.Total,
        AllocatedResources = AllocatedResources.Of(slave).Used,
        OfferedResources = AllocatedResources.Of(slave).Offered,
        Capabilities = AgentCapabilities,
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
        MasterInfo = MasterInfoMessage.Of(leader, MesosRelease.OfApis) with
        {
            Capabilities = [new(MasterCapabilityType.AgentUpdate), new(MasterCapabilityType.AgentDraining)],
        },
        StartTime = leader.Pid == asked.Pid ? StateDocuments.Seconds(asked.StartedAt) : null,
        ElectedTime = StateDocuments.Seconds(leader.ElectedAt),
    };

    private static TimeSpan? Since1970(DateTimeOffset? time) => time - DateTimeOffset.UnixEpoch;
}
