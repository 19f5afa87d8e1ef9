using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Frameworks;

public sealed class FrameworkValidationTests
{
    private static readonly Dictionary<string, double> Roles = new() { ["*"] = 1, ["web"] = 1, ["ads"] = 2 };

    [Theory]
    [InlineData("*", "ann", false, null)]
    [InlineData("ads", "ann", true, null)]
    [InlineData("*", "root", true, null)]
    [InlineData("batch", "root", false, "Role 'batch' is not valid. The masters know: *, ads, web")]
    [InlineData("web", "root", false, "User 'root' is not allowed to run frameworks without --root_submissions set")]
    [InlineData("web", "", false, "User 'root' is not allowed to run frameworks without --root_submissions set")]
    public void A_framework_needs_a_role_that_is_known_and_then_a_user_that_is_allowed(string role, string user, bool root, string? refusal) =>
        Assert.Equal(refusal, FrameworkValidation.Judge(
            new FrameworkInfo { Name = "test", Role = role, User = user }, new MasterSettings { Roles = Roles, RootSubmissions = root }));

    [Fact]
    public void Labels_cannot_make_a_framework_larger_than_its_other_texts_could()
    {
        var info = new FrameworkInfo { Name = "test", User = "ann", Labels = [new("key", new string('x', 64 << 10))] };

        Assert.StartsWith("Framework has labels", FrameworkValidation.Judge(info, new() { Roles = Roles }), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("*", true)]
    [InlineData("dev", true)]
    [InlineData("dev/a-b", true)]
    [InlineData("", false)]
    [InlineData("a b", false)]
    [InlineData("a\u0001", false)]
    [InlineData("-a", false)]
    [InlineData("a/-b", false)]
    [InlineData("..", false)]
    [InlineData("a/", false)]
    [InlineData("a/*", false)]
    public void Where_roles_are_implicit_every_name_will_do_that_Mesos_takes(string role, bool isValid)
    {
        var refusal = FrameworkValidation.Judge(new FrameworkInfo { Name = "test", Role = role, User = "ann" }, new MasterSettings { ImplicitRoles = true });

        Assert.Equal(isValid, refusal is null);
        Assert.True(isValid || refusal!.StartsWith($"Role '{role}' is not valid. ", StringComparison.Ordinal), refusal);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("ads", true)]
    [InlineData("zzz", false)]
    [InlineData("ads,web", true)]
    [InlineData("ads,zzz", false)]
    public void A_revive_or_suppress_for_a_role_that_is_not_the_frameworks_is_passed_over(string roles, bool concerns)
    {
        var info = new FrameworkInfo { Name = "test", Role = "ads", Roles = ["ads", "web"] };
        ImmutableArray<string> named = [.. roles.Split(',', StringSplitOptions.RemoveEmptyEntries)];

        Assert.Equal(concerns, FrameworkValidation.Concerns(new SchedulerCall.Revive { Roles = named }, info));
        Assert.Equal(concerns, FrameworkValidation.Concerns(new SchedulerCall.Suppress { Roles = named }, info));
    }

    [Theory]
    [InlineData(0.5, 0.5)]
    [InlineData(604800, 604800)]
    [InlineData(0, 0)]
    [InlineData(-1, 0)]
    [InlineData(double.NaN, 0)]
    [InlineData(double.PositiveInfinity, 0)]
    [InlineData(9.3e9, 0)]
    public void A_failover_timeout_that_no_clock_can_hold_counts_as_none(double seconds, double kept) =>
        Assert.Equal(TimeSpan.FromSeconds(kept), FrameworkValidation.FailoverTimeout(new FrameworkInfo { Name = "test", FailoverTimeout = seconds }));
}
