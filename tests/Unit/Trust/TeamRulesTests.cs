using System.Text.Json;
using MesosOrleans.Linux;
using MesosOrleans.Security;
using MesosOrleans.Silo.Security.Http;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class TeamRulesTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UnixEpoch.AddYears(60);

    [Fact]
    public void Each_unix_user_gets_a_range_of_its_own_also_beyond_the_usual_ones()
    {
        var names = Enumerable.Range(0, 2100).Select(number => $"u{number}");
        var state = new AccessState { Users = [Member("ada", "shop", [.. names, "root"])] };

        var identities = TeamRules.IdentitiesOf(state);

        Assert.Equal(2100, identities.Select(one => one.FirstId / TeamIds.RangeSize).Distinct().Count());
        Assert.All(identities, one => Assert.InRange(one.FirstId, 0x7000_0000u, 0x7FFD_0000u));
    }

    [Fact]
    public void A_range_outlasts_its_team_and_returns_with_it()
    {
        var added = TeamRules.Add(new(), "shop", null, Now).OrThrow();
        var removed = TeamRules.Remove(added, TeamRules.Find(added, "shop")!, Now).OrThrow();
        Assert.Null(TeamRules.Find(AccessMerge.Of(added with { Revision = 9 }, removed), "shop"));

        var again = TeamRules.Add(removed, "shop", null, Now).OrThrow();

        Assert.Equal(Assert.Single(added.Identities), Assert.Single(again.Identities));
        Assert.True(again.Identities[0].IsOfCluster);
    }

    [Fact]
    public void Two_copies_that_gave_one_range_to_two_teams_merge_into_two_ranges()
    {
        var newer = TeamRules.Add(new() { Revision = 2 }, "shop", null, Now).OrThrow();
        var older = new AccessState { Revision = 1, Identities = [newer.Identities[0] with { User = "team-ads" }] };

        var merged = AccessMerge.Of(newer, older);

        Assert.Equal(newer.Identities[0], merged.Identities[0]);
        Assert.NotEqual(merged.Identities[0].FirstId, merged.Identities[1].FirstId);
    }

    [Theory]
    [InlineData("lab", null, "choose one with --unix_user"), InlineData("ads", "root", "cannot run as root")]
    [InlineData("ads", "team-shop", "no wall"), InlineData("shop", null, "exists"), InlineData("old", null, "--unix_user=team-old")]
    public void A_team_that_would_not_be_walled_in_is_refused(string name, string? unixUser, string cause)
    {
        var state = TeamRules.Add(new() { Users = [Member("eve", "lab", ["one", "team-old"])] }, "shop", null, Now).OrThrow();

        var refusal = Assert.ThrowsAny<Exception>(() => TeamRules.Add(state, name, unixUser, Now).OrThrow());

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_members_of_an_earlier_release_get_their_ranges_once()
    {
        const string Stored = """{"Users":[{"Name":"ada","Kind":"member","Salt":"1","Roles":["shop"],"UnixUsers":["daemon"]}]}""";

        var state = TeamRules.WithIdentities(JsonSerializer.Deserialize<AccessState>(Stored)!);

        Assert.False(Assert.Single(state.Identities).IsOfCluster);
        Assert.Same(state, TeamRules.WithIdentities(state));
    }

    [Fact]
    public void A_namespace_maps_no_id_twice_and_keeps_the_groups_of_its_user()
    {
        var ids = new TeamIds(UserId: 70_000, GroupId: 100, FirstId: 0x7800_0000, Groups: [100, 44, 44, 90_000]);

        Assert.Equal("0 70000 1\n1 2013265921 65534\n70000 2013331455 1\n", TeamIds.Format(ids.UserMap));
        Assert.Equal([0u, 65_580u, 90_000u], ids.InsideGroups());
        Assert.Null(ids.OutsideUser(TeamIds.RangeSize));
    }

    private static StoredUser Member(string name, string role, string[] unixUsers) => new(name, StoredUser.Member, name, [role], unixUsers);
}
