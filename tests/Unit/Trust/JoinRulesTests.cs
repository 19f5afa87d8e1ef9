using MesosOrleans.Authentication;
using MesosOrleans.Security;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class JoinRulesTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly Credential NodeLogin = new("agent/own", "derived");
    private static readonly AccessState State = new() { Tokens = [Token("agent"), Token("silo")] };
    private static readonly JoinAttempt Join = new("agent", "own", ["db"], "10.0.0.9", new("agent", "secret"), NodeLogin);
    private static readonly JoinAttempt Renewal = Join with { Login = NodeLogin };
    private static readonly StoredNode Rival = new("rival", ["db"], "10.0.0.2", null, Now, [], "");

    [Fact]
    public void A_join_uses_its_token_up_and_a_renewal_uses_none()
    {
        var joined = Admit(State, Join).Next!.State;

        Assert.Equal(["own"], joined.Tokens[0].UsedBy);
        Assert.Equal(RefusalCause.Forbidden, Admit(joined, Join with { Node = "second" }).Refusal?.Cause);
        Assert.Same(State, Admit(State, Renewal).Next!.State);
    }

    [Fact]
    public void A_renewal_needs_the_nodes_secret_and_never_yields_a_silo()
    {
        var guess = Renewal with { Login = NodeLogin with { Secret = "guess" } };

        Assert.Equal(RefusalCause.Forbidden, Admit(State, guess).Refusal?.Cause);
        Assert.Equal(RefusalCause.Forbidden, JoinRules.AdmitSilo(State, Renewal with { Kind = "silo" }, Now).Refusal?.Cause);
    }

    [Fact]
    public void A_removed_node_neither_renews_nor_joins_again()
    {
        var state = State with { RemovedNodes = ["own"] };

        Assert.All([Join, Renewal], attempt => Assert.Equal(RefusalCause.Removed, Admit(state, attempt).Refusal?.Cause));
    }

    [Fact]
    public void The_name_of_another_machine_is_free_only_once_its_node_is_removed()
    {
        Assert.Contains("belongs to node rival", Admit(State, Join, holder: Rival).Refusal!.Message, StringComparison.Ordinal);
        Assert.NotNull(Admit(State with { RemovedNodes = ["rival"] }, Join, holder: Rival).Next);
    }

    [Fact]
    public void An_agent_renews_a_name_that_it_shares_with_a_later_node() =>
        Assert.NotNull(Admit(State, Renewal, holder: Rival, known: Rival with { Id = "own" }).Next);

    [Fact]
    public void An_agent_releases_only_its_own_names_that_it_no_longer_wants()
    {
        var holders = new Dictionary<string, string> { ["db"] = "own", ["former"] = "own", ["shared"] = "rival" };

        var admission = JoinRules.AdmitAgent(State, Renewal, new(holders, new Dictionary<string, StoredNode>(), null), Now).Next!;

        Assert.Equal(["former"], admission.ReleasedNames);
    }

    [Fact]
    public void A_silo_needs_a_silos_token_and_an_address_that_others_reach()
    {
        var silo = Join with { Kind = "silo", Login = new("silo", "secret") };

        Assert.Equal(["own"], JoinRules.AdmitSilo(State, silo, Now).Next!.Tokens[1].UsedBy);
        Assert.Equal(RefusalCause.Forbidden, JoinRules.AdmitSilo(State, silo with { Login = Join.Login }, Now).Refusal?.Cause);
        Assert.Equal(RefusalCause.Conflict, JoinRules.AdmitSilo(State, silo with { Names = ["127.0.0.1"] }, Now).Refusal?.Cause);
    }

    private static StoredToken Token(string kind) => new(kind, kind, AccessRules.Hash("secret"), Now.AddHours(1), MaxUses: 1);

    private static Decision<AgentAdmission> Admit(
        AccessState state, JoinAttempt attempt, StoredNode? holder = null, StoredNode? known = null)
    {
        StoredNode[] nodes = holder is null ? [] : [holder];
        var holders = nodes.ToDictionary(node => node.Names[0], node => node.Id);
        var records = new NameRecords(holders, nodes.ToDictionary(node => node.Id), known);
        return JoinRules.AdmitAgent(state, attempt, records, Now);
    }
}
