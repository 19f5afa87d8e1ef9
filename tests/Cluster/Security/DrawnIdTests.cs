using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>Whose a framework is between the drawing of its ID and its first subscription.</summary>
public sealed class DrawnIdTests(GuardedCluster guarded) : IClassFixture<GuardedCluster>
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Who_guesses_the_new_ID_of_another_principal_can_neither_take_it_nor_spoil_it()
    {
        await using var ada = await Connect(GuardedCluster.Ada);
        await using var bob = await Connect(GuardedCluster.Bob);
        var id = await ada.Client.Registrar().AddFramework(early: true);

        Assert.NotEqual(id, await bob.Client.Registrar().AddFramework(drawn: id));
        var refusal = Assert.IsType<SchedulerEvent.Error>(await FirstEvent(bob, new FrameworkInfo { Name = "guessed", Id = id }));
        Assert.Contains("belongs to another principal than 'bob'", refusal.Message, StringComparison.Ordinal);

        Assert.IsType<SchedulerEvent.Subscribed>(await FirstEvent(ada, new FrameworkInfo { Name = "ada's", Id = id }));
    }

    [Fact]
    public async Task A_subscription_that_names_another_frameworks_ID_counts_under_its_own()
    {
        await using var ada = await Connect(GuardedCluster.Ada);
        await using var bob = await Connect(GuardedCluster.Bob);
        var adas = await ada.Client.Registrar().AddFramework(early: true);
        var bobs = await bob.Client.Registrar().AddFramework(early: true);
        var observer = new RogueScheduler(_ => { });
        var forged = new SchedulerSubscription { Info = new() { Name = "forged", Id = adas }, Scheduler = Guid.NewGuid(), First = true };

        var answer = await bob.Client.Framework(bobs).Subscribe(forged, bob.Client.CreateObjectReference<ISchedulerObserver>(observer));

        GC.KeepAlive(observer);
        Assert.Null(answer.Error);
        var frameworks = (await guarded.Cluster.Get("/master/state.json"))["frameworks"]!.AsArray();
        Assert.Equal(bobs.Value, (string?)frameworks.Single(one => (string?)one!["name"] == "forged")!["id"]);
    }

    private static async Task<SchedulerEvent> FirstEvent(MasterConnection connection, FrameworkInfo info)
    {
        await using var scheduler = await MesosScheduler.Subscribe(connection, info);
        return await scheduler.Events(Cancel).FirstAsync(Cancel);
    }

    private Task<MasterConnection> Connect(Credential credential) => MasterConnection.Connect(guarded.Cluster.Master, new MasterConnectionOptions { Credential = credential }, Cancel);
}
