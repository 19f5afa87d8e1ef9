using MesosOrleans.Allocation;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Slaves;
using Microsoft.Extensions.Time.Testing;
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

    [Fact]
    public async Task While_the_gateway_is_jammed_nothing_is_granted_or_proposed_and_afterwards_it_is()
    {
        var (time, proposals, pending) = (new FakeTimeProvider(), new Proposals(), 0L);
        var turnstile = new Turnstile(() => Interlocked.Read(ref pending), time);
        await using var silo = await OneSilo.Start(new MasterSettings(), proposals, turnstile);
        var (allocator, slave) = (silo.Grains.Allocator(), ASlave.Registered().Machine);
        await allocator.SetFramework(new FrameworkReport { FrameworkId = ASlave.Ann, Roles = [new RoleReport("*", true)], Checkpoint = false });
        await allocator.Wake();
        await silo.WakesUntil("a grant", async () => !(await allocator.ReportLedger(slave.ReportLedger())).IsEmpty);

        Interlocked.Exchange(ref pending, Turnstile.PendingMax + 1);
        try
        {
            _ = turnstile.Pass();
            time.Advance(Turnstile.JamAfter);
            for (var i = 0; i < 50; i++)
                Assert.Empty(await allocator.ReportLedger(slave.ReportLedger() with { SlaveId = Proposals.Of }));
            Assert.Equal(0, proposals.Count);
        }
        finally
        {
            Interlocked.Exchange(ref pending, 0);
        }

        await silo.WakesUntil("a proposal", () => Task.FromResult(proposals.Count > 0));
    }

    private sealed class Proposals : IIncomingGrainCallFilter
    {
        /// <summary>The slave that comes during the jam; the other may have had one before.</summary>
        public static readonly SlaveId Of = new("late");

        private int _count;

        public int Count => Volatile.Read(ref _count);

        public Task Invoke(IIncomingGrainCallContext context)
        {
            Interlocked.Add(ref _count, context.MethodName == nameof(ISlaveGrain.Offer) && context.TargetId.Key.ToString() == Of.Value ? 1 : 0);
            return context.Invoke();
        }
    }
}
