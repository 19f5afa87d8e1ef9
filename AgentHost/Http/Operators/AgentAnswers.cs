using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.AgentHost.Http.Operators;

/// <summary>What is on the agent, in the words of the operator API of Mesos 1.x. Nothing may change the machine meanwhile.</summary>
internal static class AgentAnswers
{
    public static AgentStatePart State(AgentView view) =>
        new() { GetTasks = Tasks(view), GetExecutors = Executors(view), GetFrameworks = Frameworks(view) };

    public static AgentTasksPart Tasks(AgentView view)
    {
        AgentExecutor[] live = [.. view.Frameworks.SelectMany(framework => framework.Executors)];
        return new AgentTasksPart
        {
            QueuedTasks = [.. live.SelectMany(executor => executor.Queued.Values).Select(task => task.Summary)],
            LaunchedTasks = [.. live.SelectMany(executor => executor.Launched.Values).Select(task => task.Summary)],
            TerminatedTasks = [.. live.SelectMany(executor => Listed(executor, executor.Ended.Values))],
            CompletedTasks =
            [
                .. live.Concat(Completed(view)).SelectMany(executor => Listed(executor, executor.Completed)),
                // A removed framework never acknowledges the ends of its tasks.
                .. Completed(view).SelectMany(executor => Listed(executor, executor.Ended.Values)),
            ],
        };
    }

    public static AgentExecutorsPart Executors(AgentView view) => new()
    {
        Executors = [.. view.Frameworks.SelectMany(framework => framework.Executors).Select(Of)],
        CompletedExecutors = [.. Completed(view).Select(Of)],
    };

    public static AgentFrameworksPart Frameworks(AgentView view) => new()
    {
        Frameworks = [.. view.Frameworks.Select(framework => new AgentFrameworkPart(framework.Info))],
        CompletedFrameworks = [.. view.CompletedFrameworks.Select(framework => new AgentFrameworkPart(framework.Info))],
    };

    /// <param name="machine">Has most of them; one that has just ended it may have forgotten.</param>
    /// <param name="usage">Of one.</param>
    public static ContainerPart Container(AgentMachine machine, ContainerUsage usage) => new(new NestedContainerId(usage.Spec.Id.Value))
    {
        FrameworkId = usage.Spec.FrameworkId,
        ExecutorId = usage.Spec.ExecutorId,
        ExecutorName = usage.Spec.ExecutorName,
        ContainerStatus = machine.Table.Find(usage.Spec.Id)?.ContainerStatus ?? new ContainerStatus { ContainerId = usage.Spec.Id },
        ResourceStatistics = usage.Statistics,
    };

    /// <summary>Those of frameworks that have ended too.</summary>
    private static IEnumerable<AgentExecutor> Completed(AgentView view) =>
        view.Frameworks.SelectMany(framework => framework.Completed)
            .Concat(view.CompletedFrameworks.SelectMany(framework => framework.Completed));

    private static AgentExecutorPart Of(AgentExecutor executor) => new(executor.Info with { FrameworkId = executor.Framework.Id, Command = executor.Info.Command.Concealed() });

    private static IEnumerable<TaskSummary> Listed(AgentExecutor executor, IEnumerable<AgentTask> ended) =>
        ended.Select(task => task.Summary.AsListed(executor.Framework.Info));
}
