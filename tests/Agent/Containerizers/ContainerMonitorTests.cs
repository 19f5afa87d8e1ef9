using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Agent.Containerizers;

public sealed class ContainerMonitorTests
{
    [Fact]
    public async Task A_container_is_told_of_from_its_start_to_its_end()
    {
        await using var scene = new ContainerScene("posix/cpu,posix/mem");
        Assert.Empty(await scene.Monitor.Sample());
        var container = await scene.Launch(scene.Spec("exec sleep 600", "cpus:0.1;mem:8") with { ExecutorName = "n", Source = "s" });
        var usage = Assert.Single(await scene.Monitor.Sample());
        Assert.Equal(("F", "E", "n", "s"), (usage.Spec.FrameworkId.Value, usage.Spec.ExecutorId.Value, usage.Spec.ExecutorName, usage.Spec.Source));
        Assert.Equal((0.1, 8388608ul), (usage.Statistics.CpusLimit, usage.Statistics.MemLimitBytes));

        container.Kill(TimeSpan.Zero);
        await container.Ended;
        while ((await scene.Monitor.Sample()).Length > 0) await Task.Yield();
    }

    [Fact]
    public async Task A_container_that_cannot_be_asked_is_left_out()
    {
        await using var scene = new ContainerScene("posix/cpu");
        scene.Monitor.Add(scene.Spec("x"), new Silent(new ContainerId("silent")));
        await scene.Launch("exec sleep 600");
        Assert.Single(await scene.Monitor.Sample());
    }

    [Fact]
    public async Task Containers_are_asked_once_in_an_interval_and_at_once_when_one_has_come()
    {
        var time = new FakeTimeProvider();
        var monitor = new ContainerMonitorService(TimeSpan.FromSeconds(1), time, NullLogger<ContainerMonitorService>.Instance);
        var first = new Counting(new ContainerId("first"));
        monitor.Add(SpecOf(first), first);

        Assert.Single(await monitor.Sample());
        time.Advance(TimeSpan.FromMilliseconds(999));
        Assert.Single(await monitor.Sample());
        Assert.Equal(1, first.Asked);
        time.Advance(TimeSpan.FromMilliseconds(1));
        Assert.Single(await monitor.Sample());
        Assert.Equal(2, first.Asked);

        var second = new Counting(new ContainerId("second"));
        monitor.Add(SpecOf(second), second);
        Assert.Equal(2, (await monitor.Sample()).Length);
    }

    [Fact]
    public void The_document_has_the_names_of_Mesos_and_only_what_is_known()
    {
        var statistics = new ResourceStatistics
        {
            Timestamp = 1795397288.6705,
            CpusLimit = 0.1,
            CpusSystemTimeSecs = 0,
            CpusUserTimeSecs = 0.01,
            MemLimitBytes = 8388608,
            MemRssBytes = 18927616,
        };
        var answer = JsonAnswer.Of([MonitorDocument.Of(new ContainerUsage(SpecOf(new Silent(new ContainerId("c"))), statistics))], MonitorJson.Readable.MonitorDocumentArray);
        Assert.Equal(
            "[{'executor_id':'e','executor_name':'name','framework_id':'f','source':'source','statistics':{'cpus_limit':0.1,'cpus_system_time_secs':0,"
            + "'cpus_user_time_secs':0.01,'mem_limit_bytes':8388608,'mem_rss_bytes':18927616,'timestamp':1795397288.6705}}]",
            Encoding.UTF8.GetString(answer.Body.Span).Replace('"', '\''));
    }

    private static ContainerSpec SpecOf(IContainer container) => new()
    {
        Id = container.Id,
        FrameworkId = new FrameworkId("f"),
        ExecutorId = new ExecutorId("e"),
        ExecutorName = "name",
        Source = "source",
        Command = "",
        Directory = "/",
        Environment = new Dictionary<string, string>(),
        Resources = Resources.Empty,
    };

    private sealed class Counting(ContainerId id) : Silent(id)
    {
        public int Asked { get; private set; }

        public override Task<ResourceStatistics> Usage(CancellationToken cancel)
        {
            Asked++;
            return Task.FromResult(new ResourceStatistics { Timestamp = Asked });
        }
    }

    private class Silent(ContainerId id) : IContainer
    {
        public ContainerId Id => id;

        public int? Pid => 1;

        public Task<ContainerTermination> Ended { get; } = new TaskCompletionSource<ContainerTermination>().Task;

        public void Kill(TimeSpan? grace = null)
        {
        }

        public Task Update(Resources resources, ResourceLimits limits, CancellationToken cancel) => Task.CompletedTask;

        public virtual Task<ResourceStatistics> Usage(CancellationToken cancel) => throw new IOException("gone");
    }
}
