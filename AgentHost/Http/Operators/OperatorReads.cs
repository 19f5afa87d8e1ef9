using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.Operators;

namespace MesosOrleans.AgentHost.Http.Operators;

/// <summary>What operators may ask of what is on an agent.</summary>
internal sealed class OperatorReads(AgentService agent, ExecutorService executors, ContainerMonitorService monitor)
{
    /// <summary>Null: it is no question, or one that is not understood.</summary>
    public async Task<AgentResponse?> Answer(AgentCallType type) => type switch
    {
        AgentCallType.GetState => new() { Type = AgentResponseType.GetState, GetState = executors.Read(AgentAnswers.State) },
        AgentCallType.GetTasks => new() { Type = AgentResponseType.GetTasks, GetTasks = executors.Read(AgentAnswers.Tasks) },
        AgentCallType.GetExecutors => new() { Type = AgentResponseType.GetExecutors, GetExecutors = executors.Read(AgentAnswers.Executors) },
        AgentCallType.GetFrameworks => new() { Type = AgentResponseType.GetFrameworks, GetFrameworks = executors.Read(AgentAnswers.Frameworks) },
        AgentCallType.GetAgent => new() { Type = AgentResponseType.GetAgent, GetAgent = new AgentInfoPart { AgentInfo = agent.Identity.Info } },
        AgentCallType.GetContainers => Containers(await monitor.Sample()),
        AgentCallType.GetOperations => new() { Type = AgentResponseType.GetOperations, GetOperations = Operations() },
        AgentCallType.GetResourceProviders => new() { Type = AgentResponseType.GetResourceProviders, GetResourceProviders = BarePart.Instance },
        _ => null,
    };

    private OperationsPart Operations() =>
        new(agent.Identity.Info.Id is { } id ? [.. agent.Operations.Select(record => record.ToPart(id))] : []);

    private AgentResponse Containers(ImmutableArray<ContainerUsage> usages) => new()
    {
        Type = AgentResponseType.GetContainers,
        GetContainers = new ContainersPart { Containers = executors.Read(machine => usages.Select(usage => AgentAnswers.Container(machine, usage)).ToImmutableArray()) },
    };
}
