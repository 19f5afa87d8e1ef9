using System.Net;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Machines;

/// <summary>Each test leaves both machines up.</summary>
public sealed class MachinesTests(RepairCluster shared) : IClassFixture<RepairCluster>
{
    private const string Both = """{"machines": ["m0", "m1"]}""";

    private MachinesApi Api => shared.Api;

    [Theory]
    [InlineData("/machines/drain", "{}", 400, "'machines' must list")]
    [InlineData("/machines/drain", "null", 400, "the body is not valid")]
    [InlineData("/machines/drain", """{"machines": [null]}""", 400, "'machines' must list")]
    [InlineData("/machines/drain", """{"machines": ["m9"]}""", 400, "no machine or agent matches 'm9'")]
    [InlineData("/machines/drain", """{"machines": ["m0"], "timeout_seconds": 1e300}""", 400, "'timeout_seconds' is")]
    [InlineData("/machines/roll", """{"machines": ["*"], "action": "try", "command": "true"}""", 400, "'command' is unknown")]
    [InlineData("/machines/roll", """{"machines": ["*"], "action": "echo hi"}""", 400, "'echo hi' is not the name of an action")]
    [InlineData("/machines/roll", """{"machines": ["*"], "action": "absent"}""", 400, "machine 'm0' reports no action 'absent'")]
    [InlineData("/machines/pause-roll", "", 409, "no roll is under way")]
    [InlineData("/master/observe", "monitor=m&hosts=m0&level=bad&ttl=soon", 400, "Bad value 'soon' for 'ttl'")]
    [InlineData("/master/observe", "monitor=m&hosts=m0,m9&level=ok", 200, "\"unknownHosts\":[\"m9\"]")]
    public async Task Bad_input_is_named(string path, string body, int status, string message)
    {
        var answer = await Api.Send("POST", path, body, GuardedCluster.Ada);

        Assert.Contains(message, answer.Text, StringComparison.Ordinal);
        Assert.Equal(status, (int)answer.Status);
    }

    [Theory]
    [InlineData("/machines/drain", Both)]
    [InlineData("/machines/pause-repair", "")]
    [InlineData("/master/observe", "monitor=m&hosts=m0&level=bad")]
    public async Task A_change_needs_a_principal_whom_the_ACLs_allow(string path, string body)
    {
        Assert.Equal(HttpStatusCode.Unauthorized, (await Api.Send("POST", path, body, null)).Status);
        Assert.Equal(HttpStatusCode.Forbidden, (await Api.Send("POST", path, body, GuardedCluster.Bob)).Status);
    }

    [Fact]
    public async Task Drains_spare_a_protected_task_until_they_are_called_off_or_forced()
    {
        await using var framework = await TestFramework.Subscribe(shared.Cluster.Master);
        var offer = await framework.Offer(offer => offer.Hostname == "m0");
        var plain = TestFramework.Command("plain", "exec sleep 1000") with { SlaveId = offer.SlaveId };
        framework.Scheduler.Accept(offer, [plain, plain with { TaskId = new("db"), Labels = [new("disruption_max_unavailable", "0")] }]);
        await framework.Reaches("db", TaskState.Running);
        await framework.Reaches("plain", TaskState.Running);

        await Api.Post("/api/v1", OperatorApi.Call("DRAIN_AGENT", OperatorApi.Id("agent_id", offer.SlaveId.Value)));
        Assert.Equal(TaskState.Killed, (await framework.Reaches("plain", TaskState.Killed)).State);
        await Api.Shows("m0", "detail", "waiting for task db ");
        await Api.Post("/machines/undrain", Both);
        await Api.Shows("m0", "state", "up");
        Assert.Empty(framework.EndsOf("db"));

        await Api.Post("/machines/drain", """{"machines": ["m0"], "force": true, "timeout_seconds": 0}""");
        Assert.Equal(TaskStatusReason.SlaveDraining, (await framework.Reaches("db", TaskState.Killed)).Reason);
        Assert.Equal("ada", (string?)(await Api.Shows("m0", "state", "drained"))["by"]);
        await Api.Post("/machines/undrain", Both);
        await framework.Scheduler.Teardown();
    }

    [Fact]
    public async Task A_failing_probe_takes_its_machine_up_the_ladder_and_back_into_service()
    {
        await using var framework = await TestFramework.Subscribe(shared.Cluster.Master);
        var offer = await framework.Offer(offer => offer.Hostname == "m1");
        await File.WriteAllTextAsync(shared.PathOf("m1/log"), "");

        Directory.CreateDirectory(shared.PathOf("m1/sick"));

        await Api.Shows("m1", "history", "passed probation");
        await framework.Offer(next => next.Hostname == "m1" && next.Id != offer.Id);
        Assert.Equal(["try", "cure"], await File.ReadAllLinesAsync(shared.PathOf("m1/log")));
        var history = (await Api.Shows("m1", "state", "up"))["history"]!.AsArray().Select(entry => (string?)entry!["message"]).ToList();
        Assert.Contains("probe:fan: stuck", history);
        Assert.Contains("action 'try' exited with 1: no luck", history);
        await framework.Scheduler.Teardown();
    }

    [Fact, Trait("Category", "Long")]
    public async Task A_machine_on_which_two_frameworks_fail_is_sick()
    {
        await Api.Post("/machines/pause-repair");
        for (var i = 0; i < 2; i++)
        {
            await using var framework = await TestFramework.Subscribe(shared.Cluster.Master);
            foreach (var (host, command) in new[] { ("m1", "true"), ("m0", "false") })
            {
                var offer = await framework.Offer(offer => offer.Hostname == host);
                string[] ids = [$"{host}-a", $"{host}-b", $"{host}-c"];
                framework.Scheduler.Accept(offer, ids.Select(id => TestFramework.Command(id, command) with { SlaveId = offer.SlaveId }));
                await framework.End(ids);
            }

            await framework.Scheduler.Teardown();
        }

        await Api.Shows("m0", "reason", "task-failures: 6 tasks of 2 workloads failed here");
        await Api.Post("/machines/undrain", Both);
        await Api.Post("/machines/resume-repair");
    }
}
