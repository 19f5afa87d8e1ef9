using MesosOrleans.Machines;
using Xunit;

namespace MesosOrleans.Tests.Unit.Slaves;

public sealed class RepeatedReportTests
{
    private static readonly MachineReport Well = new()
    {
        Incarnation = Guid.NewGuid(),
        Observations = [new() { Monitor = "disk", Level = ObservationLevel.Ok }],
        ClockOffset = TimeSpan.FromMilliseconds(2),
    };

    private static readonly MachineReport Sick = Well with { Observations = [new() { Monitor = "disk", Level = ObservationLevel.Error }] };

    [Fact]
    public void The_regular_report_of_a_healthy_machine_is_no_change() =>
        Assert.True(IsRepeat(Well, Well with { ProbeAge = TimeSpan.FromSeconds(7), ClockOffset = TimeSpan.FromMilliseconds(-3) }));

    [Fact]
    public void A_problem_its_end_a_restart_other_programs_and_a_step_of_the_clock_are_changes()
    {
        Assert.False(IsRepeat(Well));
        Assert.False(IsRepeat(Sick, Sick));
        Assert.False(IsRepeat(Sick, Well));
        Assert.False(IsRepeat(Well, Well with { Observations = [] }));
        Assert.False(IsRepeat(Well, Well with { Incarnation = Guid.NewGuid() }));
        Assert.False(IsRepeat(Well, Well with { Actions = ["reboot"] }));
        Assert.False(IsRepeat(Well, Well with { ClockOffset = TimeSpan.FromSeconds(9) }));
    }

    private static bool IsRepeat(params MachineReport[] reports)
    {
        var mailbox = new AgentMailbox();
        Array.ForEach(reports, report => mailbox.Report(report, DateTimeOffset.UnixEpoch));
        return mailbox.IsRepeat;
    }
}
