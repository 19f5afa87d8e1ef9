using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Schedulers;

/// <summary>Schedulers that were written from what is known of the HTTP API of Mesos 1.x alone, on real silos and agents.</summary>
public sealed class ForeignSchedulerTests
{
    [Fact, Trait("Category", "Long")]
    public async Task They_run_kill_speak_ask_and_go_on_at_another_silo()
    {
        await using var cluster = await TestSilos.Start(2, 1, "--allocation_interval=200ms", "--slave_ping_timeout=1secs");
        await using var python = ForeignScheduler.Start("python", cluster.Masters);
        await using var javascript = ForeignScheduler.Start("javascript", cluster.Masters);
        TestProgram[] schedulers = [python, javascript];

        var ids = await Task.WhenAll(schedulers.Select(scheduler => Begins(scheduler, cluster)));
        await Ends(python);
        await cluster.Silos[0].Kill9();
        // Until then a grain may move once more, and with it a stream.
        await Eventually.Holds("the other silo is alone", async () => (await cluster.MembersSeenBy(1)).SequenceEqual([1]));
        await Task.WhenAll(schedulers.Zip(ids, GoesOn));
        await cluster.Agents[0].Kill9();
        await python.Line("kept TASK_UNREACHABLE");
        await javascript.Line("kept TASK_LOST REASON_AGENT_REMOVED");
        await Task.WhenAll(schedulers.Select(scheduler => scheduler.Line("failure of an agent")));

        Assert.All(schedulers, scheduler => Assert.DoesNotContain("refused", scheduler.Output, StringComparison.Ordinal));
    }

    /// <summary>What a scheduler does on a whole cluster. Its calls go to the silo that does not have its stream from the second task on.</summary>
    private static async Task<string> Begins(TestProgram scheduler, TestSilos cluster)
    {
        var id = await scheduler.Line("subscribed ");
        await scheduler.Type("launch short true\n");
        await scheduler.Line("short TASK_RUNNING");
        await scheduler.Line("short TASK_FINISHED");
        await scheduler.Type($"via {cluster.AddressOf(1)}\nlaunch kept exec sleep 1000\nserve a {ForeignScheduler.Executor}\n");
        await scheduler.Line("kept TASK_RUNNING");
        await scheduler.Line("a TASK_RUNNING");
        await scheduler.Type("message a hello\n");
        Assert.Equal("echo hello", await scheduler.Line("says "));
        await scheduler.Type("kill a\n");
        await scheduler.Line("a TASK_KILLED");
        await scheduler.Type("reconcile\nreconcile nobody\n");
        await scheduler.Line("kept TASK_RUNNING REASON_RECONCILIATION Reconciliation: Latest task state");
        await scheduler.Says("nobody TASK_");
        return id;
    }

    /// <summary>It ignores TERM and has an hour to end, but for the grace of the kill.</summary>
    private static async Task Ends(TestProgram scheduler)
    {
        await scheduler.Type("launch stubborn trap '' TERM; while true; do sleep 1; done\n");
        await scheduler.Line("stubborn TASK_RUNNING");
        await scheduler.Type("kill stubborn 0.2\n");
        await scheduler.Line("stubborn TASK_KILLING");
        await scheduler.Line("stubborn TASK_KILLED");
    }

    private static async Task GoesOn(TestProgram scheduler, string id)
    {
        await scheduler.Says("stream ");
        await Eventually.Holds("it has subscribed again with its ID", () => scheduler.Printed.Split('\n').Count(line => line == $"subscribed {id}") >= 2);
        await scheduler.Type("launch later true\n");
        await scheduler.Line("later TASK_FINISHED");
    }
}
