using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Postgres;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

public sealed class LeaderlessCommandTests
{
    [Fact]
    public async Task Commands_do_not_show_a_recovering_cluster_as_empty()
    {
        await using var replica = await PostgresServer.Start();
        await using var cluster = await TestCluster.Start(1, $"--log_replicas={replica.ConnectionString()}");
        await cluster.Agents[0].Kill9();
        await cluster.Silo.Kill9();
        await replica.Kill();

        await cluster.StartSilo();
        string[][] commands = [["tasks"], ["agents", "--json"], ["ps"], ["kill", "some-task"]];
        foreach (var (exit, printed, output) in await Task.WhenAll(commands.Select(Run)))
        {
            Assert.Equal((1, ""), (exit, printed));
            Assert.Contains("knows no leader", output, StringComparison.Ordinal);
            Assert.DoesNotContain("is it running", output, StringComparison.Ordinal);
        }

        await replica.Restart();
        await Eventually.Holds("the list says that it lacks the agent", async () =>
            await Run(["agents"]) is (0, _, var output) && output.Contains("still wait for 1 of", StringComparison.Ordinal));
        Assert.Contains("mesos tasks: the list is incomplete", (await Run(["tasks"])).Output, StringComparison.Ordinal);

        async Task<(int Exit, string Printed, string Output)> Run(string[] words)
        {
            await using var command = TestProgram.Start("Cli", [.. words, $"--master={cluster.Master}"]);
            return (await command.Exit(), command.Printed, command.Output);
        }
    }
}
