using MesosOrleans.Bench.Peers;
using Xunit;

namespace MesosOrleans.Tests.Unit.Bench;

public sealed class PeersReportTests
{
    private readonly PeersReport _report = new(
        300,
        100,
        ours: [new(9, 0.1, 0.02, 3, 150), new(1, 0.1, 0.02, 3, 150), new(2, 0.1, 0.02, 3, 150)],
        nomad: [new(20, 0.4, 0.1, 2, 120), new(10, 0.4, 0.1, 2, 120), new(90, 0.4, 0.1, 2, 120)]);

    [Fact]
    public void The_table_divides_our_median_by_Nomads() => Assert.Equal(
        """
        MEASURE             OURS  NOMAD  OURS/NOMAD
        300 commands (s)    2     20     0.1
        one command (s)     0.1   0.4    0.25
        listing agents (s)  0.02  0.1    0.2
        start to ready (s)  3     2      1.5
        idle memory (MB)    150   120    1.25

        """,
        _report.Table());

    [Fact]
    public void The_JSON_keeps_each_turn() =>
        Assert.Equal("""{"ours":[9,1,2],"nomad":[20,10,90],"ratio":0.1}""", _report.Json()["job_s"]!.ToJsonString());

    [Fact]
    public void A_measure_that_one_side_lacks_is_left_out_and_one_that_Nomad_has_as_zero_gets_no_ratio()
    {
        var ours = new PeerFigures(1, 1, 1, 1, 1) { Agent = new(100, 0.5) };
        var json = new PeersReport(300, 100, [ours], [ours with { Services = new(1, 1, 1), Agent = new(50, 0) }]).Json();

        Assert.False(json.ContainsKey("copies_s"));
        Assert.Equal(2, (double)json["agent_mb"]!["ratio"]!);
        Assert.Null(json["agent_cpu_percent"]!["ratio"]);
    }
}
