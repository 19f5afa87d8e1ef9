using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Networks.NetworkScene;

namespace MesosOrleans.Tests.EndToEnd.Networks;

/// <summary>Launches many containers while their agent is killed again and again, and then looks for anything that is left taken.</summary>
public sealed class LeakSoakTests
{
    private const int Launches = 200, LaunchesInRound = 8, Seed = 76;
    private const int FirstPort = 31000, LifeMillisecondsMax = 3000;

    /// <summary>Each kind turns a name and a free host port into the tasks of one launch. They must end by themselves.</summary>
    private static readonly Func<NetworkScene, string, uint, TaskInfo[]>[] Kinds =
    [
        (_, id, port) => [TaskOn(id, "sleep 0.5", null, On("mesos-bridge", (port, 80)))],
        (scene, id, port) => [TaskOn(id, "sleep 0.5", scene.Image, On("mesos-bridge", (port, 80)))],
        (_, id, port) => [TaskOn(id, "true", null, On("masqueraded", (port, 80)), On("mesos-bridge"))],
        (_, id, _) => [TestFramework.Command(id, "sleep 0.5", "cpus:0.1;mem:32;gpus:1")],
        Pod,
    ];

    [Fact, Trait("Category", "Long"), Trait("Invariant", "6 no orphan")]
    public async Task Nothing_stays_taken_after_200_launches_with_the_agent_killed_at_random_moments()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "device nodes and network namespaces need root");
        using var gpus = await StandInGpus.Create(LaunchesInRound);
        await using var cgroups = new CgroupRoot();
        await using var scene = await Start("--isolation=cgroups,gpu/nvidia", gpus.AgentFlag, cgroups.Flag);
        scene.Define("masqueraded.conflist", """
            {'name':'masqueraded','cniVersion':'1.0.0','plugins':[
              {'type':'bridge','isGateway':true,'ipMasq':true,'ipam':{'type':'host-local','subnet':'10.1.0.0/23','dataDir':'LEASES'}},
              {'type':'portmap','capabilities':{'portMappings':true}}]}
            """);
        await using var framework = await scene.Subscribe();
        var (random, tasks, killsWithWork) = (new Random(Seed), new List<string>(), 0);
        foreach (var round in Enumerable.Range(0, Launches).Chunk(LaunchesInRound))
        {
            var launched = round.SelectMany(i => Kinds[random.Next(Kinds.Length)](scene, $"t{i}", (uint)(FirstPort + i))).ToList();
            tasks.AddRange(launched.Select(task => task.TaskId.Value));
            await Launch(framework, launched);

            // The pause chooses the moment of the fault. No assertion depends on it.
            await Task.Delay(random.Next(LifeMillisecondsMax), TestContext.Current.CancellationToken);
            await scene.Agent.Kill9();
            if (await scene.Taken() is not []) killsWithWork++;
            await scene.StartAgent();
        }

        await framework.End(tasks);
        await scene.NothingIsTaken();
        await Eventually.Holds("no GPU is taken", () => StandInGpus.Taken($"{scene.Folder}/AgentHost") is []);
        var finished = tasks.Count(task => framework.EndsOf(task).Contains(TaskState.Finished));
        TestContext.Current.TestOutputHelper!.WriteLine($"{finished} of {tasks.Count} tasks finished; {killsWithWork} kills met a network");
        Assert.True(finished > 0 && killsWithWork > 0, $"{finished} tasks finished, and {killsWithWork} kills met a network");
    }

    /// <summary>An init task and a task with an image and a GPU, which share a volume and a network.</summary>
    private static TaskInfo[] Pod(NetworkScene scene, string id, uint port)
    {
        var executor = new ExecutorInfo
        {
            ExecutorId = new(id),
            Type = ExecutorType.Default,
            Command = CommandInfo.None,
            Resources = Values.Resources.Parse("cpus:0.1;mem:32"),
            Container = new() { Type = ContainerType.Mesos, NetworkInfos = [On("mesos-bridge", (port, 80))] },
        };
        var volume = $"'volumes':[{Pods.PodCluster.Shared("data", "data")}]";
        var image = $"'mesos':{{'image':{{'type':'DOCKER','docker':{{'name':'{scene.Image}'}}}}}}";
        TaskInfo[] tasks =
        [
            Pods.PodCluster.Member($"{id}-init", "touch data/ready", volume, "init"),
            Pods.PodCluster.Member(id, "sleep 0.5; ls $MESOS_SANDBOX/data/ready", $"{image},{volume}", "main") with
            {
                Resources = Values.Resources.Parse($"cpus:0.1;mem:32;gpus:1;ports:[{port}-{port}]"),
            },
        ];
        return Array.ConvertAll(tasks, task => task with { Executor = executor, Group = tasks[0].TaskId });
    }

    /// <summary>One offer takes the whole round, so that the tasks of a group stay together.</summary>
    private static async Task Launch(TestFramework framework, List<TaskInfo> tasks)
    {
        var needed = tasks.Aggregate(
            Values.Resources.Empty, (sum, task) => sum + task.Resources + (task.Executor?.Resources ?? default));
        var offer = await framework.OfferWith(needed);
        framework.Scheduler.Accept(offer, tasks.Select(task => task with { SlaveId = offer.SlaveId }), Filters.None);
    }
}
