using MesosOrleans.Allocation;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Allocation;

public sealed class OfferPacingTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch;
    private static readonly FrameworkRole Holder = new(ASlave.Ann, "*");

    private readonly HierarchicalAllocator _allocator = new(new(new Dictionary<string, double> { ["*"] = 1 }, TimeSpan.FromSeconds(1)));
    private readonly LedgerReport _report = ASlave.Registered().Machine.ReportLedger();

    [Theory, InlineData(true, false, true), InlineData(false, false, false), InlineData(true, true, false)]
    public void Grants_need_a_ready_allocator_and_a_free_gateway(bool isReady, bool isJammed, bool expected) =>
        Assert.Equal(expected, new OfferPacing(_allocator, new(_allocator)) { IsReady = isReady }.MayGrant(_report, isJammed));

    [Fact]
    public void A_wave_makes_one_call_to_each_slave()
    {
        var proposal = new OfferProposal(ASlave.Id, Holder, _report.Total);
        OfferProposal[] wave = [proposal, proposal, proposal with { SlaveId = new SlaveId("other") }];
        var next = 0;
        Assert.Equal(2, OfferPacing.NextCall(wave, ref next).Requests.Length);
        Assert.Equal(("other", 3), (OfferPacing.NextCall(wave, ref next).Slave.Value, next));
    }

    [Fact]
    public void A_filter_has_one_alarm_at_a_time_which_is_never_early()
    {
        var intake = new AllocatorIntake(_allocator);
        var pacing = new OfferPacing(_allocator, intake);
        _allocator.SetFramework(ASlave.Ann, [("*", true)], false);
        intake.Take(_report, Now);
        _allocator.Refuse(Holder, ASlave.Id, _report.Total, 5, Now);

        Assert.Equal(TimeSpan.FromSeconds(5), pacing.ScheduleAlarm(Now.AddTicks(1)));
        Assert.Null(pacing.ScheduleAlarm(Now));
        pacing.RecordAlarmFired();
        Assert.Equal(TimeSpan.Zero, pacing.ScheduleAlarm(Now.AddSeconds(6)));
    }
}
