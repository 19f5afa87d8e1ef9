using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.AgentHost.Http.Operators;

/// <summary>What is on the agent, in the words of the operator API of Mesos 1.x. Nothing may change the machine meanwhile.</summary>
internal static class AgentAnswers
{
    public static AgentStatePart State(AgentMachine machine) => new() { GetTasks = Tasks(machine), GetExecutors = Executors(machine), GetFrameworks = Frameworks(machine) };

    public static AgentTasksPart Tasks(AgentMachine machine)
    {
        AgentExecutor[] live = [.. machine.Frameworks.SelectMany(framework => framework.Executors.Values)];
        return new AgentTasksPart
        {
            QueuedTasks = [.. live.SelectMany(executor => executor.Queued.Values).Select(task => task.Summary)],
            LaunchedTasks = [.. live.SelectMany(executor => executor.Launched.Values).Select(task => task.Summary)],
            TerminatedTasks = [.. live.SelectMany(executor => Listed(executor, executor.Ended.Values))],
            CompletedTasks =
            [
                .. live.Concat(Completed(machine)).SelectMany(executor => Listed(executor, executor.Completed)),
                // A removed framework never acknowledges the ends of its tasks.
                .. Completed(machine).SelectMany(executor => Listed(executor, executor.Ended.Values)),
            ],
        };
    }

    public static AgentExecutorsPart Executors(AgentMachine machine) => new()
    {
        Executors = [.. machine.Frameworks.SelectMany(framework => framework.Executors.Values).Select(Of)],
        CompletedExecutors = [.. Completed(machine).Select(Of)],
    };

    public static AgentFrameworksPart Frameworks(AgentMachine machine) => new()
    {
        Frameworks = [.. machine.Frameworks.Select(framework => new AgentFrameworkPart(framework.Info))],
        CompletedFrameworks = [.. machine.CompletedFrameworks.Select(framework => new AgentFrameworkPart(framework.Info))],
    };

    /// <param name="machine">Has most of them; one that has just ended it may have forgotten.</param>
    /// <param name="usage">Of one.</param>
    public static ContainerPart Container(AgentMachine machine, ContainerUsage usage) => new(usage.Spec.Id)
    {
        FrameworkId = usage.Spec.FrameworkId,
        ExecutorId = usage.Spec.ExecutorId,
        ExecutorName = usage.Spec.ExecutorName,
        ContainerStatus = machine.Find(usage.Spec.Id)?.ContainerStatus ?? new ContainerStatus { ContainerId = usage.Spec.Id },
        ResourceStatistics = usage.Statistics,
    };

    /// <summary>Those of frameworks that have ended too.</summary>
    private static IEnumerable<AgentExecutor> Completed(AgentMachine machine) =>
        machine.Frameworks.SelectMany(framework => framework.Completed).Concat(machine.CompletedFrameworks.SelectMany(framework => framework.Completed));

    private static AgentExecutorPart Of(AgentExecutor executor) => new(executor.Info with { FrameworkId = executor.Framework.Id, Command = executor.Info.Command.Concealed() });

    private static IEnumerable<TaskSummary> Listed(AgentExecutor executor, IEnumerable<AgentTask> ended) =>
        ended.Select(task => task.Summary.AsListed(executor.Framework.Info));
}
