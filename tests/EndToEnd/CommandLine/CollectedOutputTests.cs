using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.CommandLine;

/// <summary>The agent keeps 20 KB of each output, in five files.</summary>
public sealed class CollectedOutputTests : IAsyncDisposable
{
    private readonly Operator _mesos = new();

    public ValueTask DisposeAsync() => _mesos.DisposeAsync();

    [Fact]
    public async Task An_output_is_saved_whole_or_not_at_all_and_a_failed_fetch_keeps_the_earlier_file()
    {
        var token = (await _mesos.Run($"init {Operator.OnLoopback()} --work_dir=silo --no-agents_enforce_limits")).Split('=')[^1];
        await _mesos.Start("silo --work_dir=silo");
        var agent = await _mesos.Start($"agent --join={token} --work_dir=agent --port={FreePorts.Next()} --container_log_size=4KB");
        var batch = $"batch --cpus=0.1 --user={Environment.UserName} {_mesos.Write("lines", "seq 3000\nseq 9000")}";
        var rotated = string.Concat(Enumerable.Range(1, 3000).Select(number => $"{number}\n"));

        await Fails("has dropped a part of stdout", $"{batch} --out=attached", "attached");
        await _mesos.Run($"{batch} --detach --name=tables");
        await _mesos.Run("job wait tables");
        await Fails("has dropped a part of stdout", "job collect tables --out=results", "results");
        Assert.Equal(rotated.Trim(), await _mesos.Run("job logs tables --index=1"));
        await _mesos.Refused("has dropped a part of stdout", "job logs tables --index=2");

        await agent.Kill9();
        await Fails("line 1: no output", "job collect tables --out=results", "results");

        async Task Fails(string reason, string command, string directory)
        {
            var answer = await _mesos.Try(command);
            Assert.True(answer.Code == 1 && answer.Printed.Contains(reason, StringComparison.Ordinal), answer.ToString());
            var names = Directory.GetFiles($"{_mesos.Folder}/{directory}").Select(Path.GetFileName).Order(StringComparer.Ordinal);
            Assert.Equal(["0001.err", "0001.out", "0002.err", "summary.tsv"], names);
            Assert.Equal(rotated, await File.ReadAllTextAsync($"{_mesos.Folder}/{directory}/0001.out"));
        }
    }
}
