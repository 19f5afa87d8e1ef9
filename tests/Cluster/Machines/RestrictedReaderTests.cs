using System.Net;
using MesosOrleans.Authentication;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Machines;

public sealed class RestrictedReaderTests
{
    private const string Acls = """
        {"change_endpoints": [{"principals": {"values": ["bob"]}, "paths": {"type": "NONE"}}],
         "view_tasks": [{"principals": {"values": ["bob"]}, "users": {"type": "NONE"}}]}
        """;

    [Fact, Trait("Category", "Long")]
    public async Task A_restricted_reader_sees_no_task_names_and_its_observations_are_only_echoed()
    {
        using var folder = new TemporaryFolder();
        await using var cluster =
            await TestCluster.Start(0, "--authenticate_http", $"--credentials={GuardedCluster.Write(folder.Path)}", $"--acls={Acls}");
        await cluster.StartAgent("--hostname=m0");
        var api = new MachinesApi(cluster.Master);
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await framework.Launch(TestFramework.Command("payroll", "exec sleep 1000") with { Labels = [new("disruption_group_size", "2")] });
        await framework.Reaches("payroll", TaskState.Running);

        var echo = await api.Send("POST", "/master/observe", "monitor=rumour&hosts=m0&level=bad", GuardedCluster.Bob);
        await api.Post("/master/observe", "monitor=smart&hosts=m0&level=bad");
        await api.Post("/machines/drain", """{"machines": ["m0"]}""");
        await Eventually.Holds("the task is named", async () =>
            (await Read(GuardedCluster.Ada)).Contains("payroll", StringComparison.Ordinal));

        var shown = await Read(GuardedCluster.Bob);
        Assert.Equal(HttpStatusCode.OK, echo.Status);
        Assert.Matches("(?s)waiting for a task.*smart", shown);
        Assert.DoesNotMatch("payroll|rumour", shown);

        async Task<string> Read(Credential who) => (await api.Send("GET", "/machines", "", who)).Text;
    }
}
