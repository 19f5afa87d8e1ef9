using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using MesosOrleans.Routing;
using MesosOrleans.Values;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Gating;

public sealed class GatedLaunchesTests
{
    private static readonly AgentAllowance Strict = new([], HasForeignContainerizer: false);

    private static readonly RoleGrants OfShop = new(
        [new PrivilegeGrant("shop", ["device"])], [new PublishGrant("shop", ["80-90"], [], [])], HasMembers: true);

    [Theory]
    [InlineData("shop", "--device=/dev/fuse", "device"), InlineData("shop/db", "--publish=85:80", "publish:85")]
    [InlineData("ads", "--publish=31000:80", ""), InlineData("ads", "--init", "")]
    [InlineData("shop2", "--device=/dev/fuse", null), InlineData("shop", "--privileged", null), InlineData("shop", "-p91:80", null)]
    public void A_task_carries_what_it_needs_of_its_roles_grants(string role, string option, string? expected) =>
        Assert.Equal(expected, Admit(TaskWith(option) with { Role = role }, OfShop, Strict));

    [Theory]
    [InlineData("--link=a:b", false, "link"), InlineData("--publish=80:80", false, "publish:80"), InlineData("--privileged", false, null)]
    [InlineData("--link=a:b", true, null), InlineData("--publish=80:80", true, null)]
    public void What_only_keeps_teams_apart_is_free_where_everybody_may_be_root(string option, bool hasMembers, string? expected) =>
        Assert.Equal(expected, Admit(TaskWith(option), new([], [], hasMembers), Strict));

    [Fact]
    public void An_agents_flag_counts_and_an_older_agent_decides_what_it_knows()
    {
        Assert.Equal("", Admit(TaskWith("--privileged"), OfShop, Strict with { Privileges = ["privileged"] }));
        Assert.Equal("", Admit(TaskWith("--privileged"), OfShop, allowance: null));
        Assert.Null(Admit(TaskWith("--link=a:b"), OfShop, allowance: null));
    }

    [Theory, InlineData(true, null), InlineData(false, "")]
    public void A_foreign_containerizer_gets_a_privilege_only_without_members(bool hasMembers, string? expected) =>
        Assert.Equal(expected, Admit(TaskWith("--privileged"), new([], [], hasMembers), Strict with { HasForeignContainerizer = true }));

    [Fact]
    public void The_raw_bytes_of_a_container_are_judged_beside_its_fields()
    {
        var harmless = new ContainerInfo { Type = ContainerType.Docker, Docker = new() { Image = "i" } };
        var privileged = harmless with { Docker = harmless.Docker with { Privileged = true } };
        var forged = harmless with { Raw = [.. ContainerInfoCodec.Instance.ToProtobuf(privileged, Dialect.V0)] };

        Assert.Null(Admit(TaskWith("--init") with { Container = forged }, OfShop, Strict));
    }

    [Theory, InlineData("/data", "/data/"), InlineData("a", "./a"), InlineData("/x", "/"), InlineData("/x", ".")]
    public void Volumes_that_would_hide_each_other_are_refused_also_to_root(string first, string second)
    {
        var task = TaskWith("--init") with
        {
            Container = new()
            {
                Type = ContainerType.Mesos,
                Volumes = [.. new[] { first, second }.Select(path => new Volume { ContainerPath = path, Mode = VolumeMode.Rw })],
            },
        };

        Assert.Null(Admit(task with { Command = task.Command! with { User = "root" } }, OfShop, Strict));
    }

    private static TaskInfo TaskWith(string option) => new()
    {
        Name = "t",
        TaskId = new("t"),
        SlaveId = new("S"),
        Resources = Resources.Parse("cpus:1;ports:[31000-31000]"),
        Command = new() { Value = "true", User = "svc", Container = new() { Image = "i", Options = [option] } },
    };

    /// <summary>Returns the privileges that the task carries, or null if it is refused.</summary>
    private static string? Admit(TaskInfo task, RoleGrants grants, AgentAllowance? allowance)
    {
        ReadOnlySpan<TaskInfo> tasks = new[] { task };
        var refusal = GatedLaunches.Admit(ref tasks, new() { Name = "f" }, grants, new SlaveInfo { Hostname = "h" }, allowance);
        return refusal is null ? string.Join(' ', tasks[0].Grant?.Privileges ?? []) : null;
    }
}
