using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.CommandLine;

[Collection(SharedLocalCluster.Name)]
public sealed class VolumeCommandTests(LocalCluster cluster)
{
    private string Master => $"--master={cluster.Master}";

    [Fact]
    public async Task An_operator_makes_a_volume_and_is_asked_before_it_is_destroyed()
    {
        var agent = (string)(await Json("slaves"))[0]!["id"]!;
        await Json("reserve", agent, "store", "disk:8", "--labels=app=orders");
        await Json("volumes", "create", agent, "store", "orders", "2");
        await Json("volumes", "resize", "orders", "5MB");
        Assert.Equal(1, await Destroy("\n"));

        var listed = Assert.Single((await Json("volumes", "--role=store")).AsArray())!;
        Assert.Equal((5, "local"), ((double)listed["resource"]!["scalar"]!["value"]!, (string?)listed["principal"]));
        using var http = new HttpClient();
        await Eventually.Holds("the agent's page shows the reservation and the volume", async () =>
            await http.GetStringAsync($"http://{cluster.Master}/ui/slaves/{agent}") is var page
            && page.Contains(">app=orders<", StringComparison.Ordinal) && page.Contains(">orders<", StringComparison.Ordinal));
        Assert.Equal(0, await Destroy("y\n"));
        Assert.Equal(8, (double)(await Json("unreserve", agent, "store", "all"))["resources"]![0]!["scalar"]!["value"]!);
    }

    [Theory]
    [InlineData("volumes resize v big", "'big' is not a size")]
    [InlineData("volumes destroy v --shared", "--shared has no effect on destroy")]
    [InlineData("reserve host db cpus:0", "needs amounts above 0")]
    public async Task Bad_usage_is_named(string line, string message)
    {
        var answer = await Mesos.Run([.. line.Split(' '), Master]);

        Assert.Equal(2, answer.Code);
        Assert.Contains(message, answer.Errors, StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Long")]
    public async Task The_example_finds_its_database_again_after_it_and_its_agent_have_restarted()
    {
        await using var own = await TestCluster.Start(1, "--allocation_interval=50ms");
        await Database(0, "create", "shop");
        await Database(0, "set", "shop", "a/key", "it's $5");
        await own.Agents[0].Kill9();
        await own.RestartAgent(0);

        await Database(0, "expect", "shop", "a/key", "it's $5");
        await Database(1, "expect", "shop", "a/key", "other");
        await Database(0, "drop", "shop");
        Assert.Empty(Directory.GetDirectories(own.Folder + "/agent-0/volumes/roles/database"));

        async Task Database(int code, params string[] arguments)
        {
            await using var example = TestProgram.Start("Database", [own.Master, .. arguments]);
            Assert.True(await example.Exit() == code, example.Output);
        }
    }

    private async Task<int> Destroy(string answer)
    {
        await using var command = await TestProgram.StartWithInput("Cli", answer, "volumes", "destroy", "orders", Master);
        await command.Says("all its data? [y/N]");
        return await command.Exit();
    }

    private async Task<JsonNode> Json(params string[] arguments)
    {
        var answer = await Mesos.Run([.. arguments, Master, "--json"]);
        Assert.True(answer.Code == 0, answer.Errors);
        return JsonNode.Parse(answer.Printed)!;
    }
}
