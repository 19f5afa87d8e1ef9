using MesosOrleans.Cli.Machines;
using MesosOrleans.Machines;
using MesosOrleans.Pages;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Pages;

public sealed class MachineTimelineTests
{
    private readonly MachineTimeline _timeline = new(At(0), At(100));

    [Fact]
    public void Each_state_lasts_until_the_next_and_is_clipped_to_the_range()
    {
        var machine = new MachineView
        {
            Name = "a",
            History = [Enter(-20, MachineState.Draining), Enter(-5, MachineState.Acting), Enter(10, MachineState.Up),
                Enter(25, MachineState.Failed)],
        };
        var lane = Assert.Single(_timeline.Outages([machine, new() { Name = "b" }], At(50)));
        Assert.Equal([(0, 10, "repair"), (25, 25, "trouble")], lane.Bars.Select(bar => (bar.Left, bar.Width, bar.Kind)));
    }

    [Fact]
    public void A_window_without_end_reaches_the_edge_and_a_later_one_is_left_out()
    {
        var schedule = ScheduleEdits.Add(new(), ["a", "b", "c"], Unavailability.Of(At(75), null));
        schedule = ScheduleEdits.Add(schedule, ["d"], Unavailability.Of(At(101), null));
        var lane = Assert.Single(_timeline.Windows(schedule, name => name != "a"));
        Assert.Equal(("b and 1 more", 75, 25), (lane.Label, lane.Bars[0].Left, lane.Bars[0].Width));
    }

    private static DateTimeOffset At(int minutes) => DateTimeOffset.UnixEpoch.AddMinutes(minutes);

    private static MachineEvent Enter(int minutes, MachineState state) => new(At(minutes), state, OutageOwner.Repair, "repair", "");
}
