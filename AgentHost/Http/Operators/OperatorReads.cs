using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Nested;
using MesosOrleans.Authentication;
using MesosOrleans.Operators;

namespace MesosOrleans.AgentHost.Http.Operators;

/// <summary>What operators may ask of what is on an agent.</summary>
internal sealed class OperatorReads(AgentService agent, ExecutorService executors, ContainerMonitorService monitor, NestedTable nested)
{
    /// <summary>Null: it is no question, or one that is not understood.</summary>
    public async Task<AgentResponse?> Answer(AgentCall call, ViewRights rights) => call.Type switch
    {
        AgentCallType.GetState => new() { Type = AgentResponseType.GetState, GetState = Read(rights, AgentAnswers.State) },
        AgentCallType.GetTasks => new() { Type = AgentResponseType.GetTasks, GetTasks = Read(rights, AgentAnswers.Tasks) },
        AgentCallType.GetExecutors => new() { Type = AgentResponseType.GetExecutors, GetExecutors = Read(rights, AgentAnswers.Executors) },
        AgentCallType.GetFrameworks =>
            new() { Type = AgentResponseType.GetFrameworks, GetFrameworks = Read(rights, AgentAnswers.Frameworks) },
        AgentCallType.GetAgent =>
            new() { Type = AgentResponseType.GetAgent, GetAgent = new() { AgentInfo = AgentView.Filter(agent.Identity, rights).Info } },
        AgentCallType.GetContainers when await monitor.Sample() is var all =>
            Containers(Read(rights, view => all.RemoveAll(usage => !view.Shows(usage.Spec.Id))), call.GetContainers?.ShowNested == true),
        AgentCallType.GetOperations => new() { Type = AgentResponseType.GetOperations, GetOperations = Operations(rights) },
        AgentCallType.GetResourceProviders => new() { Type = AgentResponseType.GetResourceProviders, GetResourceProviders = BarePart.Instance },
        _ => null,
    };

    private T Read<T>(ViewRights rights, Func<AgentView, T> read) => executors.Read(machine => read(new(machine, rights)));

    private OperationsPart Operations(ViewRights rights)
    {
        var shown = agent.Operations.Where(one => rights.Shows(one.Operation));
        return new(agent.Identity.Info.Id is { } id ? [.. shown.Select(record => record.ToPart(id))] : []);
    }

    private AgentResponse Containers(ImmutableArray<ContainerUsage> usages, bool showsNested) => new()
    {
        Type = AgentResponseType.GetContainers,
        GetContainers = new ContainersPart
        {
            Containers =
            [
                .. executors.Read(machine => usages.Select(usage => AgentAnswers.Container(machine, usage)).ToList()),
                .. showsNested ? usages.SelectMany(usage => Children(usage.Spec)) : [],
            ],
        },
    };

    /// <summary>They have no statistics, because their parent's include them.</summary>
    private IEnumerable<ContainerPart> Children(ContainerSpec parent) =>
        from child in nested.ChildrenOf(parent.Id)
        where !child.Ended.Task.IsCompleted
        select new ContainerPart(new NestedContainerId(child.Record.Name) { Parent = new(parent.Id.Value) })
        {
            FrameworkId = parent.FrameworkId,
            ExecutorId = parent.ExecutorId,
        };
}
