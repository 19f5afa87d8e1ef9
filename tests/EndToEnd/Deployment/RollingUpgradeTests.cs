using System.Diagnostics;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>Upgrades a working cluster from each release to this build, as <c>docs/operating/upgrading.md</c> describes.</summary>
[Collection(CompilingTests.Name)]
public sealed class RollingUpgradeTests
{
    private const string OverGateway = "Connected to the silos' gateway ports";

    [Fact, Trait("Promise", "rolling upgrade")]
    public async Task An_upgrade_from_the_last_release_keeps_tasks_services_volumes_and_jobs() =>
        await UpgradeWithWorkload(ReleasedPrograms.Format3, await NativeAgent.Build());

    [Fact]
    public Task An_upgrade_from_0_1_1_keeps_tasks_services_volumes_and_jobs() => UpgradeWithWorkload(ReleasedPrograms.Format2);

    [Fact, Trait("Category", "Long")]
    public async Task Silos_and_agents_are_replaced_one_after_the_other_and_no_task_notices()
    {
        await using var cluster = new MixedCluster(await ReleasedPrograms.Build(ReleasedPrograms.Format1));
        await cluster.Start();
        await UpgradeWithFramework(cluster, () => Task.CompletedTask);
    }

    [Fact]
    public async Task A_native_agent_keeps_even_tasks_without_checkpoints_when_an_old_silo_returns_and_its_bridge_dies()
    {
        await using var cluster = new MixedCluster(await ReleasedPrograms.Build(ReleasedPrograms.Format3), await NativeAgent.Build());
        await cluster.Start();
        await cluster.UpgradeSilo(0);
        await cluster.UpgradeSilo(1);
        await cluster.UpgradeAgent(0);
        await cluster.Agent(0).Says("Linked to the silo at");
        var slaves = await cluster.Slaves(0);
        await using var tasks = new MarkedTasks();
        await using var framework = await TestFramework.Subscribe(cluster.Masters, new() { Name = "lasting", FailoverTimeout = 600 });
        string[] lasting = ["lasting-1", "lasting-2"];
        await framework.Launch(lasting.Select(task => TestFramework.Command(task, tasks.Sleep(1000), "cpus:5;mem:32")));
        await Task.WhenAll(lasting.Select(task => framework.Reaches(task, TaskState.Running)));

        await cluster.DowngradeSilo(1);

        await cluster.Agent(0).Says(OverGateway);
        await Task.WhenAll(slaves.Select(slave => FinishesOn(framework, slave, "mixed")));

        var agent = cluster.Agent(0);
        var registrations = Registrations();
        using var bridge = Process.GetProcessById(Assert.Single(BridgesOf(agent)));
        bridge.Kill();
        await Eventually.Holds("the agent registers through another bridge", () => Registrations() > registrations);
        await Task.WhenAll(slaves.Select(slave => FinishesOn(framework, slave, "second-bridge")));

        await cluster.UpgradeSilo(1);
        await Eventually.Holds("the agent has a link again, and has ended its bridge", () => BridgesOf(agent) is []);
        await Task.WhenAll(slaves.Select(slave => FinishesOn(framework, slave, "linked")));
        Assert.All(lasting, task => Assert.Empty(framework.EndsOf(task)));

        int Registrations() => agent.Output.AsSpan().Count("Registered as slave");
    }

    private static int[] BridgesOf(TestProgram agent) => [.. TaskProcesses.With("gateway-bridge").Where(pid => IsChild(pid, agent))];

    private static bool IsChild(int pid, TestProgram parent)
    {
        try
        {
            return File.ReadLines($"/proc/{pid}/status").Contains($"PPid:\t{parent.Pid}");
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task UpgradeWithWorkload(string commit, string? nativeAgent = null)
    {
        await using var workload = new UpgradeWorkload();
        await using var cluster = new MixedCluster(await ReleasedPrograms.Build(commit), nativeAgent);
        await cluster.Start();
        await workload.Start(cluster);

        await UpgradeWithFramework(cluster, workload.AssertUnchanged);

        await workload.AssertUsable();
    }

    private static async Task UpgradeWithFramework(MixedCluster cluster, Func<Task> afterEachStep)
    {
        var slaves = await cluster.Slaves(0);
        await using (var framework = await TestFramework.Subscribe(
            cluster.Masters, new FrameworkInfo { Name = "lasting", Checkpoint = true, FailoverTimeout = 600 }))
        {
            await Upgrade(cluster, framework, slaves, afterEachStep);
        }

        Assert.Equal(slaves, await cluster.Slaves(1));
        // A framework that was built with the former SDK; the other one has left its offers.
        Assert.Equal("as before", await cluster.FormerCommand("execute", $"--master={cluster.Masters}", "--name=former", "--command=echo as before"));
    }

    private static async Task Upgrade(MixedCluster cluster, TestFramework framework, string[] slaves, Func<Task> afterEachStep)
    {
        await using var tasks = new MarkedTasks();
        // One for each agent: two do not fit on one.
        string[] lasting = ["lasting-1", "lasting-2"];
        await framework.Launch(lasting.Select(task => TestFramework.Command(task, tasks.Sleep(1000), "cpus:5;mem:32")));
        await Task.WhenAll(lasting.Select(task => framework.Reaches(task, TaskState.Running)));
        await Works("former");

        await cluster.UpgradeSilo(0);
        await Works("one-silo");
        await cluster.UpgradeAgent(0);
        await cluster.Agent(0).Says(OverGateway);
        await Works("one-silo-and-one-agent");
        await cluster.UpgradeSilo(1);
        await cluster.Agent(0).Says("because all silos now offer links");
        await Works("all-silos");
        await cluster.UpgradeAgent(1);
        await Works("all");

        Assert.All(lasting, task => Assert.Empty(framework.EndsOf(task)));
        foreach (var task in lasting)
        {
            framework.Scheduler.Kill(new TaskId(task));
            Assert.Equal(TaskState.Killed, (await framework.Reaches(task, TaskState.Killed)).State);
        }

        async Task Works(string when)
        {
            await Task.WhenAll(slaves.Select(slave => FinishesOn(framework, slave, when)));
            await afterEachStep();
        }
    }

    /// <summary>
    /// Offers are rescinded, or end with the slave's session or the framework's, and it may hear of that only after the new program has said that it is ready. A task that is launched with such an offer is lost before it runs,
    /// and a scheduler takes the next. No other loss is forgiven.
    /// </summary>
    private static async Task FinishesOn(TestFramework framework, string slave, string when)
    {
        var task = TestFramework.Command(when, "sleep 0.2", "cpus:2;mem:64") with { SlaveId = new SlaveId(slave) };
        var (offer, subscriptions) = await Next();
        for (var number = 1; ; number++)
        {
            var id = $"{when}-{slave}-{number}";
            framework.Scheduler.Accept(offer, [task with { TaskId = new TaskId(id) }], Filters.None);
            var end = await framework.Reaches(id, TaskState.Finished);
            if (end.State == TaskState.Finished)
            {
                return;
            }

            var (used, sessions) = (offer.Id, (offer.SlaveEpoch, subscriptions));
            (offer, subscriptions) = await Next();
            var wasStale = sessions != (offer.SlaveEpoch, subscriptions) || framework.Events.Any(told => told is SchedulerEvent.OfferRescinded gone && gone.OfferId == used);
            Assert.True(wasStale && framework.StatusesOf(id) is [{ State: TaskState.Lost }], $"{id} is {end.State}: {end.Message}");
        }

        async Task<(Offer, int)> Next() =>
            (await framework.Offer(made => made.SlaveId == task.SlaveId && made.Resources.Contains(task.Resources)), framework.Events.OfType<SchedulerEvent.Subscribed>().Count());
    }
}
