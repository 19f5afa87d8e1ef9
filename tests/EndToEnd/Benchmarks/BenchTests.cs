using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Benchmarks;

public sealed class BenchTests
{
    [Fact]
    public async Task A_registration_takes_two_grain_calls_and_a_bounded_amount_of_memory()
    {
        var figures = await Run("slaves", "--count=5000", "--replicas=0");

        Assert.Equal(5000, (int)figures["count"]!);
        Assert.InRange((double)figures["grain_calls"]!, 2, 2.5);
        Assert.InRange((double)figures["kb_per_slave"]!, 1, 11);
    }

    [Fact]
    public async Task Agents_with_their_own_connections_and_logins_return_after_a_restart_with_their_tasks()
    {
        var figures = await Run("slaves", "--count=20", "--own_connections", "--secure", "--idle=1", "--restart");

        Assert.Equal(0, (int)figures["lost"]!);
        Assert.True((double)figures["idle_silo_rss_mb"]! > 0);
        // Each agent is admitted and registers. Its login needs no grain.
        Assert.True((double)figures["grain_calls"]! >= 2, figures.ToJsonString());
    }

    [Fact, Trait("Category", "Long")]
    public async Task Agents_with_their_own_connections_and_logins_keep_their_tasks_in_a_failover()
    {
        var figures = await Run("failover", "--rounds=1", "--slaves=100", "--tasks=100", "--own_connections", "--secure");

        Assert.Equal((0, 0), ((int)figures["lost"]!, (int)figures["double_used"]!));
    }

    [Theory]
    [InlineData("leave out --own_connections", "slaves", "--floor", "--own_connections")]
    [InlineData("leave out one of them", "slaves", "--restart", "--frameworks=1")]
    [InlineData("give --slaves too", "failover", "--own_connections")]
    public async Task Flags_that_contradict_each_other_are_refused(string advice, params string[] arguments)
    {
        await using var bench = TestProgram.Start("Bench", arguments);

        Assert.Equal(2, await bench.Exit());
        Assert.Contains(advice, bench.Errors, StringComparison.Ordinal);
    }

    private static async Task<JsonNode> Run(params string[] arguments)
    {
        await using var bench = TestProgram.Start("Bench", arguments);
        Assert.True(await bench.Exit(TimeSpan.FromMinutes(5)) == 0, bench.Output);
        return JsonNode.Parse(bench.Printed.Split('\n')[^1])!;
    }
}
