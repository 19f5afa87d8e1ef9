using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Live;
using MesosOrleans.Tests.Unit.Cli.Cluster;
using Xunit;

namespace MesosOrleans.Tests.Unit.Cli.Live;

public sealed class ClusterWatchTests
{
    private readonly ClusterWatch _watch = new(ACluster.State);

    private static StateDocument AfterFailover => ACluster.State with
    {
        Slaves = [],
        Frameworks = [ACluster.State.Frameworks[0] with { Tasks = [], CompletedTasks = [] }],
        CompletedFrameworks = [],
    };

    [Fact]
    public void An_agent_that_returns_after_a_failover_reports_only_what_has_changed()
    {
        Assert.True(_watch.LacksAgents(AfterFailover));
        Assert.Empty(Advance(AfterFailover, "S0"));
        Assert.Empty(Advance(AfterFailover, "S0"));

        Assert.Equal(["20261128-1-F0/0001 TASK_KILLED"], Advance(ACluster.With("TASK_RUNNING", "TASK_KILLED")));
    }

    [Fact]
    public void An_agent_that_the_masters_stop_waiting_for_is_removed()
    {
        Assert.Empty(Advance(AfterFailover, "S0"));

        Assert.Equal(["S0 removed"], Advance(AfterFailover));
    }

    [Fact]
    public void A_task_that_one_state_lacks_is_not_reported_again()
    {
        Assert.Empty(Advance(AfterFailover with { Slaves = ACluster.State.Slaves }));

        Assert.Empty(Advance(ACluster.State));
    }

    private List<string> Advance(StateDocument state, params HashSet<string> members) =>
        _watch.Advance(state, members, DateTimeOffset.UnixEpoch).ConvertAll(one => $"{one.Id} {one.Change}");
}
