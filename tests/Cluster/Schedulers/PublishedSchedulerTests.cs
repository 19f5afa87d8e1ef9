using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Schedulers;

/// <summary>A client that others have written for Mesos and published, as it is: <c>mesos-framework</c>, which is fetched from npm.</summary>
public sealed class PublishedSchedulerTests
{
    [Fact, Trait("Category", "Long")]
    public async Task A_client_from_npm_runs_a_hundred_tasks_and_goes_on_at_another_silo()
    {
        using var folder = new TemporaryFolder();
        await using var npm = TestProgram.StartCommand(["npm", "install", "--prefix", folder.Path, "--ignore-scripts", "--no-audit", "--no-fund", "mesos-framework@0.5.3"]);
        Assert.True(await npm.Exit() == 0, npm.Output);
        await using var cluster = await TestSilos.Start(2, 1, "--allocation_interval=200ms");
        TestProgram.Variables.Value = new Dictionary<string, string> { ["NODE_PATH"] = Path.Combine(folder.Path, "node_modules") };
        await using var client = TestProgram.StartCommand(
            ["node", Path.Combine(Repository.Root, "tests/Cluster/Schedulers/published.cjs"), cluster.Masters, folder.Path]);

        var id = await client.Line("subscribed ");
        await client.Line("TASK_RUNNING 100");
        cluster.Silos[0].Signal("TERM");
        await client.Line("still TASK_RUNNING 100");
        var subscriptions = client.Printed.Split('\n').Where(line => line.StartsWith("subscribed ", StringComparison.Ordinal)).ToArray();
        Assert.True(subscriptions.Length >= 2, client.Printed);
        Assert.All(subscriptions, line => Assert.Equal($"subscribed {id}", line));
        await client.Type("kill\n");
        await client.Line("TASK_KILLED 100");
    }
}
