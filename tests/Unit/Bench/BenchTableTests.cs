using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using MesosOrleans.Bench;
using MesosOrleans.Bench.All;
using MesosOrleans.Flags;
using Xunit;

namespace MesosOrleans.Tests.Unit.Bench;

public sealed partial class BenchTableTests
{
    private static readonly BenchRun Plain = new("tasks", "--count=1", new Measure("plain", "tasks_per_s", 100, true));
    private static readonly BenchRun Secure = new("tasks --secure", "--count=1", new Measure("secure", "tasks_per_s", 0.9, true) { Of = "tasks" });

    private readonly BenchTable _table = new(isQuick: false);

    [Fact]
    public void The_median_of_an_even_number_lies_between_the_two_in_the_middle()
    {
        var run = new BenchRun("memory", "", new Measure("size", "kb", 4));

        Assert.Equal(["size|4.5|<= 4|missed"], Rows(run, "kb", 9, 3, 1, 6));
        Assert.Equal((0, 1), (_table.Met, _table.Missed));
    }

    [Theory]
    [InlineData("registered_s", 1.234, "120000")]
    [InlineData("p50_ms", 3, "300")]
    [InlineData("silo_us", 52, "5.2")]
    [InlineData("tasks_per_s", 40_000, "2.5")]
    public void A_time_is_told_in_bare_calls_too(string name, double figure, string calls) =>
        Assert.EndsWith($"|{calls}", Assert.Single(Rows(new BenchRun("any", "", new Measure("it", name)), name, figure)), StringComparison.Ordinal);

    [Fact]
    public void A_ratio_just_below_its_aim_is_not_rounded_up_to_it()
    {
        Rows(Plain, "tasks_per_s", 10_000);

        Assert.Equal(["secure|0.9|11|>= 0.9|missed"], Rows(Secure, "tasks_per_s", 8_999));
        Assert.Equal((1, 1), (_table.Met, _table.Missed));
    }

    [Fact]
    public void A_ratio_to_a_bench_that_failed_is_not_shown() => Assert.Empty(Rows(Secure, "tasks_per_s", 9_000));

    [Fact]
    public void Quick_figures_are_not_judged()
    {
        var quick = new BenchTable(isQuick: true);

        Assert.DoesNotContain("=", Assert.Single(quick.Add(Plain, [new Turn(new JsonObject { ["tasks_per_s"] = 1.0 }, 10)])), StringComparison.Ordinal);
        Assert.Equal((0, 0), (quick.Met, quick.Missed));
    }

    [Fact]
    public void Quick_flags_take_the_place_of_those_of_their_names() => Assert.Equal(
        "tasks --secure --count=5 --warm-up=2", new BenchRun("tasks --count=500 --secure", "--count=5 --warm-up=2").Arguments(isQuick: true));

    [Fact]
    public void Every_bench_is_in_the_table()
    {
        var benches = typeof(BenchFlags).GetFields().Select(field => field.GetValue(null)).OfType<FlagSet>().Select(flags => flags.Name["mesos bench ".Length..]);

        Assert.Equal(["all", Turn.BaselineCommand], benches.Except(BenchRuns.All.Select(run => run.Full.Split(' ')[0])).Order());
    }

    [Theory]
    [InlineData("""{"failed":0,"lost":0,"refused_launches":7}""", null)]
    [InlineData("""{"failed":2,"tasks_per_s":90000}""", "failed 2")]
    [InlineData("""{"lost":1,"conflicting":2,"double_used":3}""", "lost 1, conflicting 2, double_used 3")]
    public void Work_that_failed_is_a_fault_of_its_bench(string figures, string? faults) => Assert.Equal(faults, Faults.Of(JsonNode.Parse(figures)!.AsObject()));

    /// <summary>With a bar between the columns that hold something; a bare call takes 10 µs.</summary>
    private string[] Rows(BenchRun run, string name, params double[] figures) =>
        [.. _table.Add(run, [.. figures.Select(figure => new Turn(new JsonObject { [name] = figure }, 10))]).Select(row => Gap().Replace(row.Trim(), "|"))];

    [GeneratedRegex("  +")]
    private static partial Regex Gap();
}
