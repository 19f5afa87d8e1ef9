using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>What a client reaches where nobody has to authenticate: what is meant for clients, and nothing else.</summary>
[Collection(SharedClusterCollection.Name)]
public sealed class GrainAccessByAnybodyTests(SharedCluster shared)
{
    [Fact]
    public async Task A_method_that_does_not_say_who_may_call_it_is_closed_without_authentication_too()
    {
        await using var framework = await TestFramework.Subscribe(shared.Cluster.Master, new FrameworkInfo { Name = "anybody's" });
        await using var connection = await MasterConnection.Connect(shared.Cluster.Master);
        var slave = new SlaveId((string)(await shared.Cluster.Slaves())[0]!["id"]!);
        var callable = new CallableGrains(connection.Client, framework.Scheduler.FrameworkId, slave);
        var closed = CallableGrains.Methods.Where(method => CallableGrains.RuleOf(method) is null).ToList();
        List<string> letIn = [];
        foreach (var method in closed)
        {
            if (await CallableGrains.IsLetIn(callable.Of(method).Grain, method, session: null))
            {
                letIn.Add($"{method.DeclaringType!.Name}.{method.Name}");
            }
        }

        Assert.NotEmpty(closed);
        Assert.Equal([], letIn);
        Assert.NotEqual(framework.Scheduler.FrameworkId, await connection.Client.Registrar().AddFramework());
    }

    [Fact]
    public async Task A_client_cannot_start_a_second_registrar()
    {
        await using var connection = await MasterConnection.Connect(shared.Cluster.Master);
        var second = connection.Client.GetGrain<Registrar.IRegistrarGrain>("x");

        var refusal = await Assert.ThrowsAnyAsync<Exception>(() => second.AddFramework());

        Assert.Contains("only registrar", refusal.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_grain_without_methods_for_clients_ends_the_connection_of_who_calls_it_without_authentication_too()
    {
        await using var connection = await MasterConnection.Connect(shared.Cluster.Master);

        await Assert.ThrowsAnyAsync<Exception>(() => connection.Client.GetGrain<IManagementGrain>(0).GetHosts());

        await shared.Cluster.Silo.Says("it calls management, which is not for clients");
    }
}
