using MesosOrleans.AgentHost.Machines;
using MesosOrleans.Machines;
using MesosOrleans.Services;
using MesosOrleans.Slaves;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Machines;

public sealed class ClockTests
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    [Fact]
    public void An_agent_keeps_the_silos_time_and_ignores_a_slow_answer()
    {
        var time = new FakeTimeProvider(Noon.AddHours(1));
        var clock = new SiloClock(time);
        Assert.Null(clock.Offset);

        var askedAt = time.GetTimestamp();
        time.Advance(TimeSpan.FromSeconds(2));
        clock.Record(Noon.AddSeconds(1), askedAt);
        time.Advance(TimeSpan.FromSeconds(58));
        clock.Record(Noon, askedAt);

        Assert.Equal((Noon.AddMinutes(1), TimeSpan.FromHours(1)), (clock.Now, clock.Offset));
    }

    [Fact]
    public void Only_an_agent_that_asks_for_the_time_gets_an_answer_without_a_watch()
    {
        var mailbox = new AgentMailbox();

        Assert.Null(mailbox.Report(new(), Noon));
        Assert.Equal(new MachineWatch(null) { IsOnlyTime = true, SiloTime = Noon }, mailbox.Report(new() { WantsTime = true }, Noon));
    }

    [Fact]
    public void A_skewed_clock_is_a_problem_that_names_its_machine()
    {
        var problems = ProblemRules.Of(new(Noon)
        {
            Agents = [Agent("right", 29), Agent("slow", -3600), Agent("old", null), Agent("fine", 0)],
            SiloClocks = [("10.0.0.1:5050", TimeSpan.Zero), ("10.0.0.2:5050", TimeSpan.FromSeconds(45))],
        });

        Assert.Equal(
            ["the clock of slow is 1hrs behind the silos'", "the clock of the silo 10.0.0.2:5050 is 45secs ahead of this silo's"],
            problems.Select(problem => problem.Summary));
    }

    private static SlaveView Agent(string host, double? offset) => new()
    {
        Info = new() { Hostname = host, Id = new(host) },
        Connected = true,
        ClockOffset = offset is null ? null : TimeSpan.FromSeconds(offset.Value),
    };
}
