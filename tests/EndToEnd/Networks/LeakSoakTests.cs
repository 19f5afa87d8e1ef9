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
    ];

    [Fact, Trait("Category", "Long"), Trait("Invariant", "6 no orphan")]
    public async Task Nothing_stays_taken_after_200_launches_with_the_agent_killed_at_random_moments()
    {
        await using var scene = await Start();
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
        var finished = tasks.Count(task => framework.EndsOf(task).Contains(TaskState.Finished));
        TestContext.Current.TestOutputHelper!.WriteLine($"{finished} of {tasks.Count} tasks finished; {killsWithWork} kills met a network");
        Assert.True(finished > 0 && killsWithWork > 0, $"{finished} tasks finished, and {killsWithWork} kills met a network");
    }

    /// <summary>One offer takes the whole round, so that the tasks of a group stay together.</summary>
    private static async Task Launch(TestFramework framework, List<TaskInfo> tasks)
    {
        var needed = tasks.Aggregate(Values.Resources.Empty, (sum, task) => sum + task.Resources);
        var offer = await framework.OfferWith(needed);
        framework.Scheduler.Accept(offer, tasks.Select(task => task with { SlaveId = offer.SlaveId }), Filters.None);
    }
}
