using MesosOrleans.Security;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class AuthorityRotationTests
{
    private static readonly StoredAuthority Old = new("old", []), New = new("new", []);

    private static readonly AccessState Start =
        new() { Revision = 7, Authorities = [Old], Tokens = [new("token", "agent", [], DateTimeOffset.MaxValue, null)] };

    [Fact]
    public void The_new_CA_is_trusted_then_signs_and_then_replaces_the_old_one()
    {
        var trusted = Advance(Start).Next!.State;
        Assert.Equal([Old, New], trusted.Authorities);
        Assert.Equal(0, trusted.Signer);
        Assert.False(trusted.Tokens[0].IsRevoked);

        var signing = Advance(trusted).Next!.State;
        Assert.Equal([Old, New], signing.Authorities);
        Assert.Equal(1, signing.Signer);
        Assert.True(signing.Tokens[0].IsRevoked);

        var done = Advance(signing).Next!.State;
        Assert.Equal([New], done.Authorities);
        Assert.Equal(0, done.Signer);
        Assert.Equal(3, done.AuthorityStep);
    }

    [Theory, InlineData(0), InlineData(1)]
    public void A_later_step_waits_for_a_lagging_machine_unless_it_is_forced(int signer)
    {
        var state = Start with { Authorities = [Old, New], Signer = signer };

        Assert.Contains("last step: db.", Advance(state, lagging: "db").Refusal!.Message, StringComparison.Ordinal);
        Assert.NotNull(Advance(state, lagging: "db", force: true).Next);
    }

    [Fact]
    public void Two_operators_who_saw_the_same_state_take_one_step_even_with_force()
    {
        var refusal = Advance(Start with { Revision = 8 }, force: true).Refusal;

        Assert.Equal(RefusalCause.Conflict, refusal?.Cause);
    }

    [Fact]
    public void A_machine_lags_until_it_trusts_the_newest_CA_and_has_a_certificate_of_the_signer()
    {
        var state = Start with { Silos = [new("up:5050", []), new("down:5050", [])], RemovedNodes = ["removed"] };
        StoredNode[] nodes =
        [
            Node("ready", "new", "signer"), Node("distrusts", "old", "signer"), Node("unrenewed", "new", ""), Node("removed", "old", ""),
        ];

        Assert.Equal(["down:5050", "distrusts", "unrenewed"], AuthorityRotation.FindLagging(state, ["up:5050"], nodes, "new", "signer"));

        static StoredNode Node(string name, string trusts, string issuer) => new(name, [name], "", null, default, [trusts], issuer);
    }

    private static Decision<RotationStep> Advance(AccessState state, string? lagging = null, bool force = false) =>
        AuthorityRotation.Advance(state, new(Start.Revision, lagging is null ? [] : [lagging], force), () => New);
}
