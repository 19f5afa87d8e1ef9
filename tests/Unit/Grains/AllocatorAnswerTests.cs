using MesosOrleans.Allocation;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>What the allocator grain answers to a ledger.</summary>
public sealed class AllocatorAnswerTests
{
    [Fact]
    public async Task What_is_free_is_granted_until_it_is_refused_even_for_longer_than_a_timer_can_wait()
    {
        await using var silo = await OneSilo.Start(new MasterSettings());
        var (allocator, slave) = (silo.Grains.Allocator(), ASlave.Registered().Machine);
        await allocator.SetFramework(new FrameworkReport { FrameworkId = ASlave.Ann, Roles = [new RoleReport("*", true)], Checkpoint = false });
        await allocator.Wake();
        await silo.WakesUntil("a grant", async () => !(await allocator.ReportLedger(slave.ReportLedger())).IsEmpty);
        var refusal = new Refusal(new FrameworkRole(ASlave.Ann, "*"), slave.Total, TimeSpan.FromDays(365).TotalSeconds, 0);

        Assert.Empty(await allocator.ReportLedger(slave.ReportLedger() with { Refusals = [refusal] }));
    }
}
