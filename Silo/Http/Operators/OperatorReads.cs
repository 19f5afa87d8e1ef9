using MesosOrleans.Http;
using MesosOrleans.Http.Operators;
using MesosOrleans.Operators;
using MesosOrleans.Registrar;

namespace MesosOrleans.Silo.Http.Operators;

/// <summary>What operators may ask of the cluster.</summary>
internal sealed class OperatorReads(ClusterReader cluster, SiloFacts silo)
{
    /// <summary>ASP.NET calls this for an endpoint's parameter. The answers hold only what the caller may view.</summary>
    public static ValueTask<OperatorReads?> BindAsync(HttpContext http) =>
        new(ActivatorUtilities.CreateInstance<OperatorReads>(http.RequestServices, ClusterReader.For(http)));

    /// <summary>False: it is no question, or one that is not understood.</summary>
    public static bool Knows(MasterCallType type) => type is MasterCallType.GetState or MasterCallType.GetAgents or MasterCallType.GetFrameworks or MasterCallType.GetExecutors
        or MasterCallType.GetTasks or MasterCallType.GetRoles or MasterCallType.GetWeights or MasterCallType.GetMaster or MasterCallType.GetOperations
       ;

    /// <summary>The answer to a known question; null while nobody leads.</summary>
    public async Task<MasterResponse?> Answer(MasterCallType type, CancellationToken cancelled) =>
        await cluster.ReadRegistry(cancelled) is { } registry ? await Answer(type, registry, cancelled) : null;

    private async Task<FrameworksPart> ReadFrameworks(CancellationToken cancelled)
    {
        var view = await cluster.Read(cancelled);
        var executors = await cluster.ReadExecutors(new(view.Registry, [.. view.Slaves]), cancelled);
        return MasterAnswers.Frameworks(view, executors.SelectMany(all => all).Select(executor => executor.Info));
    }

    private async Task<MasterResponse> Answer(MasterCallType type, RegistryView registry, CancellationToken cancelled) => type switch
    {
        MasterCallType.GetState => new()
        {
            Type = MasterResponseType.GetState,
            GetState = MasterAnswers.State(await cluster.Read(cancelled), MasterAnswers.Executors(await cluster.ReadSlaves(registry, cancelled))),
        },
        MasterCallType.GetAgents => new() { Type = MasterResponseType.GetAgents, GetAgents = MasterAnswers.Agents(await cluster.SummarizeSlaves(registry, cancelled)) },
        MasterCallType.GetFrameworks => new() { Type = MasterResponseType.GetFrameworks, GetFrameworks = await ReadFrameworks(cancelled) },
        MasterCallType.GetExecutors => new() { Type = MasterResponseType.GetExecutors, GetExecutors = MasterAnswers.Executors(await cluster.ReadSlaves(registry, cancelled)) },
        MasterCallType.GetTasks => new() { Type = MasterResponseType.GetTasks, GetTasks = MasterAnswers.Tasks(await cluster.Read(cancelled)) },
        MasterCallType.GetRoles => new() { Type = MasterResponseType.GetRoles, GetRoles = MasterAnswers.Roles(await RolesEndpoint.Read(cluster, cancelled)) },
        MasterCallType.GetWeights => new() { Type = MasterResponseType.GetWeights, GetWeights = MasterAnswers.Weights(await cluster.ReadWeights(cancelled)) },
        MasterCallType.GetMaster => new() { Type = MasterResponseType.GetMaster, GetMaster = MasterAnswers.Master(registry.Master, silo) },
        MasterCallType.GetOperations => new()
        {
            Type = MasterResponseType.GetOperations,
            GetOperations = new([.. (await cluster.SummarizeSlaves(registry, cancelled))
                .SelectMany(slave => slave.Operations, (slave, record) => record.ToPart(slave.Info.Id))]),
        },
        _ => throw new ArgumentOutOfRangeException(nameof(type), type, "no question about the cluster"),
    };
}
