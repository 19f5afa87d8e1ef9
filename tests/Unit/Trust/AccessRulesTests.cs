using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Security;
using MesosOrleans.Silo.Security;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class AccessRulesTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private static readonly Acls Rules = UserAcls.Of(Acls.Empty,
        [new("ops", "operator", "", [], []), new("eye", "reader", "", [], []), new("ada", "member", "", ["shop"], ["svc-shop"])]);

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Two_histories_after_a_restore_keep_every_removal_and_addition(long revision)
    {
        var (ada, bob) = (AccessView.NewUser(new("ada", "reader")), AccessView.NewUser(new("bob", "reader")));
        var (old, added) = (AccessView.NewToken(new(), Now).Stored, AccessView.NewToken(new(), Now).Stored);
        var restored = new AccessState { Revision = revision, Users = [ada], Tokens = [old, added] };
        var survivor = AccessRules.Revoke(new() { Revision = 2, Users = [bob], RemovedUsers = [ada.Salt], Tokens = [old] }, old.Id);
        survivor = survivor with { RemovedNodes = ["n"], AuthorityStep = 2, Signer = 1 };

        var merged = AccessMerge.Of(survivor, restored);

        Assert.Equal((bob, "n", 1), (merged.Users.Single(), merged.RemovedNodes.Single(), merged.Signer));
        Assert.Equal([true, false], merged.Tokens.Select(token => token.IsRevoked));
        Assert.All([restored, survivor, merged], copy => Assert.Same(merged, AccessMerge.Of(copy, merged)));
    }

    [Fact]
    public void A_silo_token_serves_one_machine_which_may_repeat_its_join()
    {
        var (token, login) = AccessView.NewToken(new("silo"), Now);
        token = AccessRules.Use(new() { Tokens = [token] }, token, "first").Tokens[0];

        Assert.Null(AccessRules.ValidateToken(token, login.Secret, "silo", "first", Now));
        Assert.Contains("used up", AccessRules.ValidateToken(token, login.Secret, "silo", "second", Now), StringComparison.Ordinal);
        Assert.Contains("does not know", AccessRules.ValidateToken(token, "guess", "silo", "first", Now), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("10.0.0.1", "10.0.0.9", false), InlineData("::ffff:10.0.0.1", "10.0.0.9", false), InlineData("SILO.", "10.0.0.9", false)]
    [InlineData("silo", "10.0.0.1", true), InlineData("db", "10.0.0.9", false), InlineData("db", "10.0.0.2", true)]
    [InlineData("localhost", "10.0.0.9", false), InlineData("*.example", "10.0.0.9", false), InlineData("new", "10.0.0.9", true)]
    public void An_agent_is_certified_only_for_free_names_and_those_of_its_machine(string name, string source, bool isAllowed)
    {
        var state = new AccessState { Silos = [new("10.0.0.1:5050", ["silo", "10.0.0.1"])] };
        var (names, holder) = (AccessRules.Normalize(name), new StoredNode("n", ["db", "10.0.0.2"], "10.0.0.2", null, Now, [], ""));

        Assert.Equal(isAllowed, (AccessRules.ValidateNames(names) ?? AccessRules.ValidateClaim(names[0], source, state, holder)) is null);
    }

    [Fact]
    public void A_certificate_takes_only_the_key_from_its_request()
    {
        using var pair = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("OU=silo", pair, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority());
        var (key, owner) = (SealingKey.Create(), CertificateAuthority.KeyOf(request.CreateSigningRequestPem())!);
        var authority = new CertificateAuthority(CertificateAuthority.Create(key, Now), key, TimeSpan.FromDays(100));

        using var issued = X509Certificate2.CreateFromPem(authority.Issue(owner, "agent", "n, OU=silo", ["a"], Now));

        Assert.False(Certificates.HasUnit(issued, "silo"));
        Assert.False(issued.Extensions.OfType<X509BasicConstraintsExtension>().Single().CertificateAuthority);
        Assert.False(authority.IsDue(issued, owner, ["a"], Now.AddDays(49)));
        Assert.True(authority.IsDue(issued, owner, ["a"], Now.AddDays(71)));
        Assert.True(authority.IsDue(issued, owner, ["b"], Now));
    }

    [Theory, InlineData(1970), InlineData(2031), InlineData(2100)]
    public void A_CA_is_valid_whatever_the_clock_showed_when_it_was_made(int year)
    {
        var stored = CertificateAuthority.Create(SealingKey.Create(), new(year, 1, 1, 12, 0, 0, TimeSpan.Zero));

        using var authority = X509Certificate2.CreateFromPem(stored.Certificate);

        Assert.InRange(Now.UtcDateTime, authority.NotBefore.ToUniversalTime(), authority.NotAfter.ToUniversalTime());
    }

    [Theory]
    [InlineData("new", "new", false, false), InlineData("new", "new", true, true)]
    [InlineData("new", "old", false, true), InlineData("old", "old", false, true), InlineData("new", null, false, true)]
    [InlineData("stranger", "stranger", false, true)]
    public void A_removal_spares_the_token_only_if_another_node_has_taken_the_place_of_a_stopped_one(
        string ofAddress, string? ofName, bool isConnected, bool revokes)
    {
        var old = new StoredNode("old", ["db1", "10.0.0.2"], "10.0.0.2", "fleet", Now, [], "");
        StoredNode[] nodes = [old, old with { Id = "new" }, old with { Id = "stranger", Token = "other" }];

        Assert.Equal(revokes, NodeRemoval.MustRevokeToken(old, HolderOf, isConnected));

        StoredNode? HolderOf(string name) => Array.Find(nodes, node => node.Id == (name == "db1" ? ofName : ofAddress));
    }

    [Fact]
    public void Each_kind_of_login_has_only_its_own_rights()
    {
        Assert.Empty(Granted("stranger", "shop"));
        Assert.Equal(["register_agents"], Granted("agent/1", "shop"));
        Assert.All(Granted("eye", "shop"), action => Assert.Matches("^(get_|view_|access_sandboxes)", action));
        Assert.Equal(["get_endpoints", "view_executors", "get_maintenance_schedules", "get_maintenance_statuses"], Granted("ada", "shops"));
        Assert.Contains("register_frameworks", Granted("ada", "shop/web"));
        Assert.DoesNotContain("get_endpoints", Granted("ada", "/metrics"));
        Assert.Contains("manage_access", Granted("ops", "any"));

        static string[] Granted(string principal, string target) =>
            [.. AclAction.All.Where(one => Authorizer.Allows(Rules, AuthorizationRequest.Of(one, principal, target))).Select(a => a.Name)];
    }
}
