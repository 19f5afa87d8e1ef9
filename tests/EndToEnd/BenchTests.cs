using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd;

public sealed class BenchTests
{
    [Fact]
    public async Task A_benchmark_that_loads_its_own_code_into_a_silo_runs_to_its_result()
    {
        await using var bench = TestProgram.Start("Bench", "slaves", "--count=10", "--replicas=0");

        Assert.True(await bench.Exit() == 0, bench.Output);
        Assert.Equal(10, (int)JsonNode.Parse(bench.Printed.Split('\n')[^1])!["count"]!);
    }
}
