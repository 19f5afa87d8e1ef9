using System.Text;
using MesosOrleans.Bench.Fuzz;
using Xunit;

namespace MesosOrleans.Tests.Simulation;

/// <summary>Parsers that face the outside, with inputs that are almost right; more of them by <c>mesos fuzz</c>.</summary>
public sealed class FuzzTests
{
    private const int Inputs = 10_000;

    public static TheoryData<string> Parsers => [.. FuzzTargets.All.Select(target => target.Name)];

    [Theory, MemberData(nameof(Parsers))]
    public void A_parser_takes_or_refuses_whatever_it_is_given(string name) => Fuzz(name, Inputs / 4);

    [Theory, MemberData(nameof(Parsers)), Trait("Category", "Long")]
    public void A_parser_takes_or_refuses_four_times_as_many_inputs(string name) => Fuzz(name, Inputs);

    private static void Fuzz(string name, int inputs)
    {
        var outcome = FuzzRun.Run(FuzzTargets.All.Single(target => target.Name == name), 1, inputs);

        Assert.Null(outcome.Failure);
        Assert.Equal(inputs, outcome.Inputs);
        // Else they are too far from what is sound to get anywhere.
        Assert.NotEqual(0, outcome.Accepted);
    }

    [Fact]
    public void A_parser_that_crashes_is_found_with_its_input()
    {
        var outcome = FuzzRun.Run(FuzzTarget.Text("crashes", text => text.Contains('%', StringComparison.Ordinal) ? throw new InvalidTimeZoneException() : true, "a=b&c=d"), 1, Inputs);

        Assert.Contains("InvalidTimeZone", outcome.Failure, StringComparison.Ordinal);
        Assert.Contains('%', Failing(outcome, "a=b&c=d"));
    }

    [Fact]
    public void A_parser_that_believes_a_length_is_found_before_the_memory_is_gone()
    {
        var outcome = FuzzRun.Run(FuzzTarget.Text("greedy", text => new byte[int.TryParse(text, out var length) ? length & 0xFFFFFFF : 0] is not null, "100"), 1, Inputs);

        Assert.Contains("allocates", outcome.Failure, StringComparison.Ordinal);
    }

    [Fact]
    public void A_text_that_is_written_as_another_one_is_found()
    {
        var outcome = FuzzRun.Run(FuzzTarget.Format("forgets", text => text, text => text.Length > 5 ? text[1..] : text, "abc"), 1, Inputs);

        Assert.Contains("another one", outcome.Failure, StringComparison.Ordinal);
    }

    private static string Failing(FuzzOutcome outcome, string seed) => Encoding.UTF8.GetString(Mutator.Input([Encoding.UTF8.GetBytes(seed)], outcome.Inputs));
}
