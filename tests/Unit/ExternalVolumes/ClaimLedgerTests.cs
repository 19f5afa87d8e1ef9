using MesosOrleans.ExternalVolumes;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.ExternalVolumes;

public sealed class ClaimLedgerTests
{
    private readonly ClaimLedger _ledger = new([], EndedClaims.None, isRestored: false);

    [Theory]
    [InlineData("SingleNodeWriter RW", "SingleNodeWriter RW", false)]
    [InlineData("SingleNodeWriter RO", "SingleNodeReaderOnly RO", false)]
    [InlineData("SingleNodeWriter RW", "MultiNodeReaderOnly RO", false)]
    [InlineData("SingleNodeWriter RW", "MultiNodeMultiWriter RW", false)]
    [InlineData("MultiNodeSingleWriter RW", "MultiNodeSingleWriter RW", false)]
    [InlineData("MultiNodeSingleWriter RW", "MultiNodeMultiWriter RW", false)]
    [InlineData("MultiNodeSingleWriter RW", "MultiNodeSingleWriter RO", true)]
    [InlineData("MultiNodeReaderOnly RO", "MultiNodeReaderOnly RO", true)]
    [InlineData("MultiNodeMultiWriter RW", "MultiNodeMultiWriter RW", true)]
    public void The_stricter_of_two_modes_decides_in_either_order(string one, string other, bool share)
    {
        foreach (var (first, second) in new[] { (one, other), (other, one) })
        {
            var ledger = new ClaimLedger([Claim(first)], EndedClaims.None, isRestored: false);

            Assert.Equal(share ? ClaimOutcome.Done : ClaimOutcome.Held, ledger.Apply(ClaimChange.Take, Claim(second)).Outcome);
            Assert.Equal(share ? 2 : 1, ledger.Claims.Count);
            Assert.Equal(ClaimOutcome.Done, ledger.Apply(ClaimChange.Take, Claim(second) with { Volume = "p/other" }).Outcome);
        }
    }

    [Fact]
    public void A_repeated_request_stores_nothing()
    {
        var claim = Claim();
        var ledger = new ClaimLedger([claim], EndedClaims.None, isRestored: false);

        Assert.Equal(ClaimOutcome.Done, ledger.Apply(ClaimChange.Take, claim).Outcome);
        Assert.Equal(ClaimOutcome.Done, ledger.Apply(ClaimChange.Keep, claim).Outcome);
        Assert.Empty(ledger.Changed);
    }

    [Fact]
    public void A_request_that_arrives_after_its_claim_was_given_back_takes_nothing()
    {
        var claim = Claim();
        _ledger.Apply(ClaimChange.GiveBack, claim);

        Assert.Equal(ClaimOutcome.Ended, _ledger.Apply(ClaimChange.Take, claim).Outcome);
        Assert.Empty(_ledger.Claims);
    }

    [Fact]
    public void A_released_claim_never_returns_and_its_late_end_leaves_the_successor_alone()
    {
        var (old, successor) = (Claim(), Claim());
        _ledger.Apply(ClaimChange.Take, old);
        Assert.Equal([old], _ledger.Release(claim => claim.AgentId == "a1"));
        _ledger.Apply(ClaimChange.Take, successor);

        Assert.Equal(ClaimOutcome.Ended, _ledger.Apply(ClaimChange.Keep, old).Outcome);
        _ledger.Apply(ClaimChange.GiveBack, old);
        Assert.Equal([successor], _ledger.Claims);
    }

    [Fact]
    public void After_a_restore_mounts_that_exist_are_recorded_and_new_ones_wait()
    {
        var (stale, live) = (Claim(), Claim());
        var ledger = new ClaimLedger([stale], EndedClaims.None, isRestored: true);

        Assert.Equal(ClaimOutcome.Undecided, ledger.Apply(ClaimChange.Take, Claim() with { Volume = "p/other" }).Outcome);
        Assert.Equal(ClaimOutcome.Done, ledger.Apply(ClaimChange.Keep, live).Outcome);
        Assert.Equal([stale, live], ledger.Claims);
    }

    [Fact]
    public void A_refusal_names_only_a_holder_of_the_same_role()
    {
        _ledger.Apply(ClaimChange.Take, Claim());

        Assert.Contains("held by db.1 on m1", _ledger.Apply(ClaimChange.Take, Claim()).Reason);
        Assert.Contains("held by a task of another role on m1", _ledger.Apply(ClaimChange.Take, Claim() with { Role = "ads" }).Reason);
    }

    private static CsiClaim Claim(string use = "SingleNodeWriter RW") => new()
    {
        Id = Guid.NewGuid(),
        Volume = "p/v",
        Access = Enum.Parse<CsiAccess>(use.Split(' ')[0]),
        Writes = use.EndsWith("RW", StringComparison.Ordinal),
        Holder = "db.1",
        Role = "shop",
        User = "daemon",
        AgentId = "a1",
        Host = "m1",
    };
}
