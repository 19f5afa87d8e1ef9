using CsCheck;
using MesosOrleans.Services;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class RolloutPlannerTests
{
    private static readonly Gen<List<PlannedCopy>> Copies = Gen.Select(
        Gen.Int[0, 3], Gen.Bool, Gen.Int[0, 4], Gen.Int[0, 5],
        (health, outdated, leaving, stopping) => new PlannedCopy(health > 0, outdated, leaving == 0, stopping == 0)).List[0, 25];

    private static readonly Gen<RolloutLimits> Limits = Gen.Select(
        Gen.Int[0, 20], Gen.Int[0, 20], Gen.Int[0, 20], Gen.Bool,
        (wanted, minimum, over, inPlace) => Of(wanted, minimum / 20.0, over / 20.0, inPlace) is var limits && inPlace
            ? limits with { DrainKeep = wanted - 1 }
            : limits.WithSpare());

    [Theory]
    [InlineData(3, 1, 1, false, 0, 3)]
    [InlineData(3, 1, 0, false, 0, 1)]
    [InlineData(3, 0.5, 0, false, 1, 0)]
    [InlineData(10, 0.85, 0.15, false, 1, 1)]
    [InlineData(100, 0.07, 0.15, false, 93, 15)]
    [InlineData(1, 0, 0, false, 1, 0)]
    [InlineData(1, 0.5, 0, true, 1, 0)]
    public void An_update_begins_as_in_Marathon(int wanted, double minimum, double over, bool inPlace, int stopped, int launched)
    {
        var step = RolloutPlanner.Plan([.. Enumerable.Repeat(new PlannedCopy(true, true), wanted)], Of(wanted, minimum, over, inPlace));

        Assert.Equal((stopped, launched), (step.Stop.Count, step.Launch));
    }

    [Fact]
    public void No_step_makes_more_copies_than_allowed() => Gen.Select(Copies, Limits).Sample(
        (copies, limits) =>
        {
            var after = Step(copies, limits);
            Assert.InRange(after.Count, 0, Math.Max(copies.Count, limits.Most));
            Assert.InRange(after.Count(copy => copy is { IsOutdated: false, IsLeaving: false, IsStopping: false }), 0, limits.Wanted);
        },
        iter: 3000);

    [Fact]
    public void No_step_leaves_fewer_healthy_copies_than_promised() => Gen.Select(Copies, Limits).Sample(
        (copies, limits) =>
        {
            var promised = Math.Min(
                copies.Exists(copy => copy.IsOutdated) ? limits.Keep : limits.Wanted,
                copies.Exists(copy => copy.IsLeaving) ? limits.DrainKeep : limits.Wanted);
            Assert.True(Serving(Step(copies, limits)) >= Math.Min(Serving(copies), promised));
        },
        iter: 3000);

    [Fact]
    public void Every_state_leads_to_the_wanted_copies_in_any_order_of_events() => Gen.Select(Copies, Limits, Gen.Int).Sample(
        (copies, limits, seed) =>
        {
            var random = new Random(seed);
            for (var events = 0; events < 100; events++)
            {
                copies = Step(copies, limits);
                if (copies.FindAll(copy => copy.IsStopping || !copy.IsAvailable) is not [_, ..] changing)
                {
                    break;
                }

                var next = changing[random.Next(changing.Count)];
                copies.Remove(next);
                copies.AddRange(next.IsStopping ? [] : [next with { IsAvailable = true }]);
            }

            Assert.Equal(Enumerable.Repeat(new PlannedCopy(true), limits.Wanted), copies);
        },
        iter: 1000);

    private static RolloutLimits Of(int wanted, double minimum, double over, bool inPlace) =>
        RolloutLimits.Of(wanted, new() { MinimumHealthCapacity = minimum, MaximumOverCapacity = over }, inPlace);

    private static int Serving(List<PlannedCopy> copies) => copies.Count(copy => copy is { IsAvailable: true, IsStopping: false });

    private static List<PlannedCopy> Step(List<PlannedCopy> copies, RolloutLimits limits)
    {
        var step = RolloutPlanner.Plan(copies, limits);
        var stopped = copies.Select((copy, index) => step.Stop.Contains(index) ? copy with { IsStopping = true } : copy);
        return [.. stopped, .. Enumerable.Repeat(new PlannedCopy(false), step.Launch)];
    }
}
