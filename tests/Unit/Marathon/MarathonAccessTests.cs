using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Services;
using MesosOrleans.Silo.Services;
using Microsoft.Extensions.Logging.Abstractions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Marathon;

public sealed class MarathonAccessTests
{
    private static readonly TaskTemplate Web = new() { User = "www", Role = "shop" };

    [Theory]
    [InlineData("run_tasks", "users", false)]
    [InlineData("register_frameworks", "roles", false)]
    [InlineData("reserve_resources", "roles", true)]
    [InlineData("create_volumes", "roles", true)]
    public void A_change_needs_every_right_that_a_launch_needs(string action, string objects, bool onlyForVolumes)
    {
        var access = Denying(action, objects);
        Assert.Contains(action, access.Refusal("bob", Web, hasVolumes: true), StringComparison.Ordinal);
        Assert.Equal(onlyForVolumes, access.Refusal("bob", Web, hasVolumes: false) is null);
        Assert.Null(access.Refusal("ada", Web, hasVolumes: true));
    }

    [Theory]
    [InlineData("view_frameworks", "users")]
    [InlineData("view_tasks", "users")]
    [InlineData("view_roles", "roles")]
    public void View_rules_hide_a_service(string action, string objects) =>
        Assert.Equal((true, false), (Denying(action, objects).Shows("ada", Web), Denying(action, objects).Shows("bob", Web)));

    [Fact]
    public void A_change_needs_a_login_if_frameworks_do() =>
        Assert.Contains("requires authentication", Denying("run_tasks", "users").Refusal(null, Web, false), StringComparison.Ordinal);

    [Theory]
    [InlineData("root", "*", "--root_submissions")]
    [InlineData("www", "a b", "Role 'a b' is not valid")]
    public void The_silos_flags_forbid_only_launches(string user, string role, string error)
    {
        var (access, task) = (Denying("run_tasks", "users"), new TaskTemplate { User = user, Role = role });
        Assert.Contains(error, access.LaunchError(task), StringComparison.Ordinal);
        Assert.Null(access.Refusal("ada", task, hasVolumes: false));
    }

    private static ServiceAccess Denying(string action, string objects) => new(
        new AuthenticationSettings(Frameworks: true, Slaves: false),
        new AuthorizationService(
            $$"""{"{{action}}": [{"principals": {"values": ["bob"]}, "{{objects}}": {"type": "NONE"} }]}""",
            TimeProvider.System, NullLogger<AuthorizationService>.Instance),
        new MasterSettings { RootSubmissions = false, ImplicitRoles = true });
}
