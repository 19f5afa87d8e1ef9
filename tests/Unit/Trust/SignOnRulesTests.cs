using System.Text.Json;
using MesosOrleans.Api;
using MesosOrleans.Http;
using MesosOrleans.Security;
using MesosOrleans.Silo.Security;
using MesosOrleans.Silo.Security.SignOn;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class SignOnRulesTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly StoredProvider Provider = new("id", "https://id.example.com", "mesos");

    private static readonly AccessState Start = new()
    {
        Users = [AccessView.NewUser(new("admin", "operator"))],
        SignOn = new()
        {
            Revision = 1,
            Provider = Provider,
            Groups =
            [
                new("ops", "operator", [], []), new("all", "reader", [], []),
                new("shop", "member", ["shop"], ["a"]), new("ads", "member", ["ads"], ["a", "b"]),
            ],
        },
    };

    [Theory]
    [InlineData("all", "reader  ")]
    [InlineData("all shop", "member shop a")]
    [InlineData("shop ads other", "member shop,ads a,b")]
    [InlineData("shop ops", "operator  ")]
    public void Groups_add_up_to_one_kind_of_user(string groups, string expected)
    {
        var user = Resolve(LogIn(Start, groups).State);

        Assert.Equal(expected, $"{user.Kind} {string.Join(',', user.Roles)} {string.Join(',', user.UnixUsers)}");
    }

    [Fact]
    public void A_stranger_leaves_no_record_and_a_user_who_has_lost_its_groups_loses_its_login()
    {
        Assert.Equal(new SignOnResult(Start, null), LogIn(Start, "Shop other"));

        var refused = LogIn(LogIn(Start, "shop").State, "other");

        Assert.Null(refused.User);
        Assert.False(SignOnRules.MayEnter(Resolve(refused.State), Now));
    }

    [Fact]
    public void A_second_login_keeps_the_secret_and_one_that_has_ended_never_works_again()
    {
        var first = LogIn(Start, "shop").State;
        var end = Now + Provider.LoginLifetime;

        Assert.False(SignOnRules.MayEnter(Resolve(first), end));
        Assert.Equal(Resolve(first).Login!.Salt, Resolve(LogIn(first, "shop", at: end.AddSeconds(-1)).State).Login!.Salt);
        Assert.NotEqual(Resolve(first).Login!.Salt, Resolve(LogIn(first, "shop", at: end).State).Login!.Salt);
    }

    [Fact]
    public void Another_provider_or_an_unmapped_group_ends_a_login_and_no_older_copy_brings_it_back()
    {
        var state = LogIn(Start, "shop").State;
        var replaced = SignOnRules.Change(state, settings => settings with { Provider = Provider with { Id = "next" } }, Now);
        var unmapped = SignOnRules.Unmap(state, "shop", Now);
        var mappedAgain = SignOnRules.Change(unmapped, settings => SignOnRules.Map(settings, new("shop", "operator", [], [])), Now);

        Assert.False(SignOnRules.MayEnter(Resolve(replaced), Now));
        Assert.False(SignOnRules.MayEnter(Resolve(mappedAgain), Now));
        Assert.False(SignOnRules.MayEnter(Resolve(AccessMerge.Of(unmapped, state with { Revision = 9 })), Now));
        Assert.NotNull(SignOnRules.LogIn(replaced, Provider.Id, new("1", "ada", ["shop"]), "salt", Now).Refusal);
    }

    [Theory]
    [InlineData("Ada@Example.com", "^sso/ada@example.com$")]
    [InlineData("o'brien+x/y z", "^sso/o_brien_x_y_z$")]
    [InlineData("..", "^sso/[0-9a-f]{8}$")]
    [InlineData("山田", "^sso/[0-9a-f]{8}$")]
    [InlineData("ADA", "^sso/ada-[0-9a-f]{8}$")]
    public void A_name_is_made_safe_and_never_is_that_of_another_subject(string name, string expected) =>
        Assert.Matches(expected, LogIn(LogIn(Start, "shop").State, "shop", subject: "2", name: name).User);

    [Fact]
    public void A_user_keeps_its_name_when_it_changes_at_the_provider() =>
        Assert.Equal("sso/ada", LogIn(LogIn(Start, "shop").State, "shop", name: "lovelace").User);

    [Fact]
    public void A_removed_users_name_goes_only_to_the_same_person()
    {
        var state = LogIn(Start, "shop").State;
        var removed = UserRules.Remove(state, state.Users[1]).Next!;

        Assert.Equal("sso/ada", LogIn(removed, "shop").User);
        Assert.NotEqual("sso/ada", LogIn(removed, "shop", subject: "2").User);
    }

    [Fact]
    public void An_address_as_the_group_needs_the_word_that_it_is_verified()
    {
        var provider = Provider with { GroupsClaim = "email" };
        var claims = Claims("""{"email": "a@b"}""");

        Assert.False(claims.IsComplete(provider));
        Assert.Contains("sends no claim 'email_verified'", claims.DescribeRefusal(provider), StringComparison.Ordinal);
    }

    [Fact]
    public void An_operator_of_the_provider_does_not_replace_the_last_local_one()
    {
        var state = LogIn(Start, "ops").State;

        Assert.NotNull(UserRules.Replace(state, state.Users[0], state.Users[0] with { Kind = "reader" }).Refusal);
    }

    [Theory]
    [InlineData("groups", """{"groups": ["a", 7, null]}""", "a 7")]
    [InlineData("groups", """{"groups": "a,b"}""", "a,b")]
    [InlineData("groups", """{"groups": null}""", "")]
    [InlineData("realm_access.roles", """{"realm_access": {"roles": ["a"]}}""", "a")]
    [InlineData("https://example.com/groups", """{"https://example.com/groups": ["a"]}""", "a")]
    [InlineData("email", """{"email": "a@b", "email_verified": "true"}""", "a@b")]
    [InlineData("email", """{"email": "a@b"}""", "")]
    [InlineData("access.m.example.com.roles", """{"access": {"m": {"roles": ["b"]}, "m.example.com": {"roles": ["a"]}}}""", "a")]
    [InlineData("https://example.com/app.roles", """{"https://example.com/app": {"roles": ["a"]}}""", "a")]
    [InlineData("urn:zitadel:roles", """{"urn:zitadel:roles": {"a": {"17": "example.com"}, "b": {"17": "example.com"}}}""", "a b")]
    [InlineData("roles", """{"roles": {"a": true, "b": false, "c": null, "d": {}, "e": "false"}}""", "a")]
    public void Groups_are_read_in_the_forms_that_providers_send(string claim, string json, string expected) =>
        Assert.Equal(expected, string.Join(' ', Claims(json).Identify(Provider with { GroupsClaim = claim }).Groups));

    [Theory]
    [InlineData("""{"preferred_username": "ada", "email": "a@b"}""", "ada")]
    [InlineData("""{"preferred_username": "", "email": "a@b"}""", "a@b")]
    [InlineData("""{"email": "a@b", "email_verified": false}""", "1")]
    public void The_name_is_the_first_usable_claim(string json, string expected) =>
        Assert.Equal(expected, Claims(json).Identify(Provider).Name);

    [Fact]
    public void A_provider_that_withholds_too_many_groups_is_named_as_the_cause() => Assert.Contains(
        "too many groups", Claims("""{"_claim_names": {"groups": "src1"}}""").DescribeRefusal(Provider), StringComparison.Ordinal);

    [Theory]
    [InlineData("https://id.example.com/", true), InlineData("https://id.example.com/.well-known/openid-configuration", true)]
    [InlineData("https://other.example.com", false)]
    public void The_clients_secret_and_the_logins_stay_only_with_the_same_issuer(string issuer, bool stays)
    {
        var next = ProviderSettings.Apply(Provider with { SealedSecret = [1] }, new(issuer), SealingKey.Create());

        Assert.Equal(stays, next.SealedSecret is not null);
        Assert.Equal(stays, next.Id == Provider.Id);
    }

    [Theory]
    [InlineData("""{"issuer": "http://id.example.com"}""", "--issuer"), InlineData("""{"issuer": "id.example.com"}""", "--issuer")]
    [InlineData("""{"url": "https://mesos.example.com/ui"}""", "--url"), InlineData("""{"providerCa": "ca.crt"}""", "--provider_ca")]
    [InlineData("""{"loginLifetimeSeconds": 0}""", "--login_lifetime"), InlineData("""{"clientId": " "}""", "--client_id")]
    public void A_bad_setting_is_refused_with_its_flag(string json, string flag)
    {
        var change = JsonSerializer.Deserialize(json, ApiJson.Of<SignOnChange>())!;

        var refusal = Assert.Throws<ApiException>(() => ProviderSettings.Apply(Provider, change, SealingKey.Create()));

        Assert.Contains(flag, refusal.Message, StringComparison.Ordinal);
    }

    private static SignOnClaims Claims(string json) => new(JsonElement.Parse("""{"sub": "1"}"""), JsonElement.Parse(json));

    private static StoredUser Resolve(AccessState state) => SignOnRules.Resolve(state.Users[1], state.SignOn);

    private static SignOnResult LogIn(
        AccessState state, string groups, string subject = "1", string name = "ada", DateTimeOffset? at = null) =>
        SignOnRules.LogIn(state, Provider.Id, new(subject, name, groups.Split(' ')), AccessView.NewSalt(), at ?? Now).Next!;
}
