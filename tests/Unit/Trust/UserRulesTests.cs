using MesosOrleans.Security;
using Xunit;

namespace MesosOrleans.Tests.Unit.Trust;

public sealed class UserRulesTests
{
    private static readonly DateTimeOffset Now = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly StoredUser Admin = new("admin", "operator", "1", [], []), Ada = new("ada", "member", "2", ["shop"], ["www"]);
    private static readonly AccessState State = new() { Revision = 1, Users = [Admin, Ada] };

    [Fact]
    public void An_update_keeps_what_it_does_not_name()
    {
        var moved = UserRules.Edit(Ada, new(null, ["ads"], null, null), Now);
        var reader = UserRules.Edit(Ada, new("reader", null, null, null), Now);

        Assert.Equal(("ads", "www", "2"), (moved.Roles.Single(), moved.UnixUsers.Single(), moved.Salt));
        Assert.Null(AccessRules.ValidateUser(reader));
    }

    [Fact]
    public void The_last_operator_stays_one() =>
        Assert.Contains("last operator", Update(Admin, new("reader", null, null, null)).Refusal!.Message, StringComparison.Ordinal);

    [Theory, InlineData("reader", null), InlineData(null, "3")]
    public void A_restored_cluster_that_has_changed_since_undoes_no_update(string? kind, string? salt)
    {
        var updated = Update(Ada, new(kind, null, null, salt)).Next! with { Revision = 2 };
        var restored = State with { Revision = 3 };

        Assert.Equal(updated.Users[1], AccessMerge.Of(restored, updated).Users.Single(user => user.Name == "ada"));
        Assert.Equal(updated.Users[1], AccessMerge.Of(updated, restored).Users.Single(user => user.Name == "ada"));
    }

    private static Decision<AccessState> Update(StoredUser user, UserEdit edit) =>
        UserRules.Replace(State, user, UserRules.Edit(user, edit, Now));
}
