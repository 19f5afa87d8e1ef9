using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Security;

public sealed class LostRoleTests
{
    private const string NoRoleForAda = """{"register_frameworks": [{"principals": {"values": ["ada"]}, "roles": {"type": "NONE"}}]}""";

    [Fact]
    public async Task A_framework_whose_principal_has_lost_a_role_cannot_use_its_privileges()
    {
        using var folder = new TemporaryFolder();
        var acls = folder.File("acls.json", "{}");
        await using var cluster = await TestCluster.Start(1, $"--acls=file://{acls}");
        var info = new FrameworkInfo { Name = "former", User = "nobody", Principal = "ada", Role = "shop" };
        await using var framework = await TestFramework.Subscribe(cluster.Master, info);
        await framework.Sees<SchedulerEvent.Subscribed>();

        File.Move(folder.File("next.json", NoRoleForAda), acls, overwrite: true);
        await Eventually.Holds("the silo has read the new rules", async () =>
        {
            await using var newcomer = await TestFramework.Subscribe(cluster.Master, info with { Name = "newcomer" }, Departing);
            return await newcomer.Sees<SchedulerEvent>(one => one is SchedulerEvent.Error or SchedulerEvent.Subscribed)
                is SchedulerEvent.Error;
        });
        var command = new CommandInfo { Value = "true", Container = new() { Image = "docker:///busybox", Options = ["--privileged"] } };
        await framework.Launch(TestFramework.Command("privileged", "") with { Command = command });

        var lost = await framework.Reaches("privileged", TaskState.Lost);
        Assert.Equal("Not authorized to use the privileges of role 'shop'", lost.Message);
    }

    private static SchedulerOptions Departing => new() { TeardownOnDispose = true };
}
