using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Services;

namespace MesosOrleans.Silo.Services;

/// <summary>Connects the service scheduler through the silo's own client, which needs no credential or certificate.</summary>
internal sealed class HostedCluster(IClusterClient client, MasterSettings settings, IServiceAccess access) : IServiceCluster
{
    public MasterConnection Connection { get; } = new(client);

    public string Principal => HostedFramework.Principal;

    public bool HasRole(string role) => FrameworkValidation.JudgeRole(role, settings) is null;

    public Task<FrameworkId> NewFrameworkId() => client.Registrar().AddFramework(Principal);

    public Task<MesosScheduler> Subscribe(FrameworkInfo framework, SchedulerOptions options)
    {
        var user = settings.RootSubmissions || access.DefaultUser != FrameworkValidation.Root ? access.DefaultUser : "nobody";
        return MesosScheduler.Subscribe(Connection, framework with { User = user }, options);
    }

    public async Task<AgentFacts> ReadAgents(bool listsAll)
    {
        var orders = await client.Allocator().ReadOrders();
        var registry = listsAll ? await client.Registrar().Read() : null;
        return new(
            [.. orders.Cordons, .. orders.Drains.Keys.Select(id => id.Value)],
            [.. orders.Deactivated.Select(id => id.Value)],
            registry?.Slaves.Where(agent => !registry.Unreachable.ContainsKey(agent.Id!.Value))
                .ToDictionary(agent => agent.Id!.Value.Value));
    }
}
