using MesosOrleans.Tests.Cluster.Recovery;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Services;

public sealed class ServiceFailoverTests
{
    [Fact]
    [Trait("Promise", "service failover")]
    public async Task An_update_outlives_the_schedulers_silo_and_the_leader_and_leaves_no_copy_over()
    {
        await using MarkedTasks old = new(), next = new();
        await using var silos = await TestSilos.Start(3, 1);
        MarathonClient Api() => new(silos.AddressOf(silos.Running().First()));
        await Api().Deploy("PUT apps/web", App(old, 3), 201);
        var update = await Api().Begin("PUT apps/web", App(next, 3));
        await Eventually.Holds("the update has begun", () => next.Count > 0);

        await silos.Silos.First(silo => silo.Output.Contains("The service scheduler has subscribed", StringComparison.Ordinal)).Kill9();
        // No request is needed to start the next scheduler.
        await Eventually.Holds("the update goes on", () => next.Count > 1);
        await silos.Silos[await silos.LeaderSeenBy(silos.Running().First())].Kill9();

        await Api().Until("apps/web", answer =>
        {
            Assert.InRange((int)answer["app"]!["tasksHealthy"]!, 3, 4);
            return answer["app"]!["deployments"]!.AsArray().Count == 0;
        });
        await Api().Ends(update);
        await Eventually.Holds("only the new copies run", () => (old.Count, next.Count) == (0, 3));
    }

    [Fact, Trait("Category", "Long")]
    public async Task Services_keep_their_tasks_through_a_restore_and_the_loss_of_the_cluster_database()
    {
        await using MarkedTasks kept = new(), newer = new();
        await using var server = await PostgresServer.Start();
        await using var site = new ClusterUnderRepair();
        await site.StartEmpty();
        var api = new MarathonClient(site.Cluster.Master);
        await api.Deploy("PUT apps/web", App(kept, 2), 201);
        var tasks = await api.Tasks("web");
        Assert.Contains(
            "services: 1", await site.Shell($"mesos backup file --work_dir={site.Cluster.Folder}/silo"), StringComparison.Ordinal);
        await api.Deploy("PUT apps/newer", App(newer, 1), 201);

        await site.Cluster.Silo.Kill9();
        site.Settings["MESOS_CLUSTER_DATABASE"] = await server.CreateDatabase("mesos");
        site.Settings["MESOS_LOG_REPLICAS"] = await RunbookTests.CreateReplicas(server);
        await site.Shell("mesos restore file");
        await site.StartSilo();
        Assert.Equal(tasks, await api.Tasks("web"));
        await api.Until("apps", answer => answer["apps"]!.AsArray().Count == 2);

        await site.Cluster.Silo.Kill9();
        site.Settings["MESOS_CLUSTER_DATABASE"] = await server.CreateDatabase("empty");
        await site.Follow("The cluster database is lost");
        await site.StartSilo();
        await api.Deploy("PATCH apps/web", "{'instances': 3}");

        Assert.Equal(tasks, (await api.Tasks("web"))[..2]);
        Assert.Equal((3, 1), (kept.Count, newer.Count));
    }

    private static string App(MarkedTasks tasks, int count) => $$"""
        {'cmd': 'touch up; {{tasks.Sleep()}}', 'cpus': 0.1, 'instances': {{count}}, {{ServiceSchedulerTests.Checked}},
         'upgradeStrategy': {'minimumHealthCapacity': 1, 'maximumOverCapacity': 0} }
        """;
}
