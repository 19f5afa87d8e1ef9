using System.Text;
using System.Text.Json;
using MesosOrleans.Maintenance;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Silo.Http.Maintenance;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Maintenance;

public sealed class ScheduleRulesTests
{
    private static readonly MachineId A = new() { Hostname = "a" }, B = new() { Hostname = "b", Ip = "10.0.0.2" };
    private static readonly Dictionary<string, ScheduledMachine> None = [];

    [Theory]
    [InlineData("", 1, "window is empty")]
    [InlineData("{}", 1, "Both 'hostname' and 'ip'")]
    [InlineData("{'hostname':'a'}", -1, "negative")]
    [InlineData("{'hostname':'a '}", 1, "white space")]
    [InlineData("{'ip':'10.1'}", 1, "'10.1' has an invalid 'ip'")]
    [InlineData("{'hostname':'a'},{'hostname':'A','ip':''}", 1, "'A' appears more than once")]
    public void A_bad_schedule_is_refused(string machines, int duration, string reason) =>
        AssertRefused(reason, ScheduleRules.Replace(None, Parse(Json(machines, duration))));

    [Theory]
    [InlineData("{'window':[]}", "'window'"), InlineData("{'windows':[null]}", "'windows'")]
    [InlineData("{'windows':[{'machine_ids':[{'host':'a'}],'unavailability':{'start':{'nanoseconds':1}}}]}", "'host'")]
    [InlineData("{'windows':[{'machine_ids':[{'hostname':'a'}]}]}", "unavailability")]
    public void A_mistyped_or_missing_field_is_named(string json, string field) =>
        Assert.Contains(field, Assert.Throws<MessageException>(() => Parse(json)).Message, StringComparison.Ordinal);

    [Fact]
    public void A_schedule_comes_back_in_its_order_and_to_the_nanosecond()
    {
        var json = Json("{'hostname':'Z'},{'ip':'fd00::1'},{'hostname':'a','ip':'10.0.0.1'}", 7);
        var stored = Accepted(ScheduleRules.Replace(None, Parse(json))).Values.Reverse();
        Assert.Equal(json, Encoding.UTF8.GetString(MaintenanceScheduleCodec.Instance.ToJson(ScheduleRules.ToSchedule(stored), Dialect.V1)));
    }

    [Fact]
    public void Only_draining_machines_go_down_and_only_down_machines_come_up()
    {
        var draining = Schedule(None, A, B);
        AssertRefused("List of machines is empty", ScheduleRules.SetMode(draining, [], isDown: true));
        AssertRefused("more than once", ScheduleRules.SetMode(draining, [A, A], isDown: true));
        AssertRefused("'b' is not part of", ScheduleRules.SetMode(draining, [A, B with { Ip = null }], isDown: true));
        AssertRefused("not in DOWN mode", ScheduleRules.SetMode(draining, [A], isDown: false));

        var down = Accepted(ScheduleRules.SetMode(draining, [A], isDown: true));
        AssertRefused("not in DRAINING mode", ScheduleRules.SetMode(down, [B, A], isDown: true));
        var status = ScheduleRules.ToStatus(down.Values, []);
        Assert.Equal((A, B), (Assert.Single(status.DownMachines), Assert.Single(status.DrainingMachines).Id));

        var up = ScheduleRules.ToSchedule(Accepted(ScheduleRules.SetMode(down, [A], isDown: false)).Values);
        Assert.Equal(B, Assert.Single(Assert.Single(up.Windows).MachineIds));
    }

    [Fact]
    public void A_down_machine_must_stay_in_the_schedule_and_stays_down()
    {
        var down = Accepted(ScheduleRules.SetMode(Schedule(None, A), [A], isDown: true));
        AssertRefused("cannot be removed", ScheduleRules.Replace(down, new()));
        Assert.True(Schedule(down, B, A)[A.Key].IsDown);
    }

    [Theory]
    [InlineData("B", "10.0.0.2", 2L, true), InlineData("b", "10.0.0.9", 1L, false), InlineData("b", null, 1L, false)]
    [InlineData("c", "10.0.0.2", 0L, true), InlineData("c", "10.0.0.9", null, false)]
    public void The_most_specific_id_gives_the_window_and_any_takes_the_agent_down(string host, string? ip, long? start, bool isDown)
    {
        var address = B with { Hostname = null };
        var machines = Accepted(ScheduleRules.SetMode(Schedule(None, address, B with { Ip = null }, B), [address], isDown: true));
        var notice = ScheduleRules.NoticeFor(new() { Hostname = host, Ip = ip }, 1, machines.GetValueOrDefault);
        Assert.Equal((start, isDown), (notice.Unavailability?.Start.Nanoseconds, notice.IsDown));
    }

    private static string Json(string machines, int duration) => ("{'windows':[{'machine_ids':[" + machines
        + "],'unavailability':{'start':{'nanoseconds':1893456000000000001},'duration':{'nanoseconds':" + duration + "}}}]}")
        .Replace('\'', '"');

    private static MaintenanceSchedule Parse(string json) => ScheduleBody
        .ToCall(MasterCallType.UpdateMaintenanceSchedule, JsonElement.Parse(json.Replace('\'', '"'))).UpdateMaintenanceSchedule!.Schedule;

    // Each machine gets its own window, which starts at its index.
    private static Dictionary<string, ScheduledMachine> Schedule(Dictionary<string, ScheduledMachine> current, params MachineId[] ids) =>
        Accepted(ScheduleRules.Replace(current, new()
        {
            Windows = [.. ids.Select((id, index) => new MaintenanceWindow { MachineIds = [id], Unavailability = new(new(index)) })],
        }));

    private static Dictionary<string, ScheduledMachine> Accepted(ScheduleChange change) =>
        Assert.IsType<ScheduleChange.Accepted>(change).Machines;

    private static void AssertRefused(string reason, ScheduleChange change) =>
        Assert.Contains(reason, Assert.IsType<ScheduleChange.Refused>(change).Message, StringComparison.Ordinal);
}
