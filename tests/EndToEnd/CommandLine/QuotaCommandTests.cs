using System.Text.Json.Nodes;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.CommandLine;

[Collection(SharedLocalCluster.Name)]
public sealed class QuotaCommandTests(LocalCluster cluster)
{
    private string Master => $"--master={cluster.Master}";

    [Fact]
    public async Task Setting_a_guarantee_keeps_the_limits_and_removing_the_quota_clears_both()
    {
        try
        {
            await Mesos.Run("quota", "set", "eng/ci", "--limit=cpus:2.5;gpus:0", Master);
            var set = await Mesos.Run("quota", "set", "eng/ci", "--guarantee=licences:3", "--force", Master);
            Assert.Equal(
                """
                ROLE    RESOURCE  GUARANTEE  LIMIT  CONSUMED
                eng/ci  cpus      -          2.5    0
                eng/ci  gpus      -          0      0
                eng/ci  licences  3          -      0
                """, set.Printed);
        }
        finally
        {
            await Mesos.Run("quota", "remove", "eng/ci", Master);
        }

        Assert.Empty(JsonNode.Parse((await Mesos.Run("quota", "--json", Master)).Printed)!.AsArray());
    }

    [Theory]
    [InlineData("set eng --limit=", 2, "--limit")]
    [InlineData("remove eng --limit=cpus:1", 2, "belong to")]
    [InlineData("set eng --guarantee=cpus:100000", 1, "exceed cluster capacity")]
    public async Task A_mistake_is_explained(string arguments, int code, string words)
    {
        var run = await Mesos.Run(["quota", .. arguments.Split(' '), Master]);
        Assert.Equal(code, run.Code);
        Assert.Contains(words, run.Errors, StringComparison.Ordinal);
    }
}
