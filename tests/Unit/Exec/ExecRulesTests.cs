using System.Text;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.Authorization;
using MesosOrleans.Exec;
using MesosOrleans.Operators;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.Exec;

public sealed class ExecRulesTests
{
    private static readonly ExecActions All = Enum.GetValues<ExecActions>().Aggregate((all, one) => all | one);

    [Theory]
    [InlineData("run_tasks", "users", null)]
    [InlineData("register_frameworks", "roles", null)]
    [InlineData("launch_nested_container_sessions_as_user", "users", "Launch")]
    [InlineData("launch_nested_container_sessions_under_parent_with_user", "users", "Launch")]
    [InlineData("launch_nested_containers_as_user", "users", "LaunchContainer")]
    [InlineData("launch_nested_containers_under_parent_with_user", "users", "LaunchContainer")]
    [InlineData("attach_containers_input", "users", "AttachInput")]
    [InlineData("attach_containers_output", "users", "AttachOutput")]
    [InlineData("wait_nested_containers", "users", "Wait")]
    [InlineData("kill_nested_containers", "users", "Kill")]
    [InlineData("remove_nested_containers", "users", "Remove")]
    public void A_rule_denies_its_call_and_a_rule_for_launching_denies_all(string action, string objects, string? call)
    {
        var access = AccessOf($$"""{"{{action}}": [{"principals": {"values": ["bob"]}, "{{objects}}": {"type": "NONE"} }]}""");

        var rights = access.Decide("bob", "www", ["web"]);

        Assert.Equal(call is null ? ExecActions.None : All & ~Enum.Parse<ExecActions>(call), rights.Allowed);
        Assert.Contains(action, rights.Refusal, StringComparison.Ordinal);
        Assert.Equal(All, access.Decide("ada", "www", ["web"]).Allowed);
    }

    [Fact]
    public void The_flags_that_restrict_launches_restrict_exec()
    {
        var open = AccessOf("{}");

        Assert.Equal(All, open.Decide(null, "root", []).Allowed);
        Assert.Equal(ExecActions.None, (open with { RequiresPrincipal = true }).Decide(null, "www", []).Allowed);
        Assert.Equal(ExecActions.None, (open with { RootSubmissions = false }).Decide("ada", "root", []).Allowed);
    }

    [Fact]
    public void A_login_that_only_an_agent_knows_may_not_exec() =>
        Assert.Equal(ExecActions.None, AccessOf("{}").Decide("prometheus", "root", ["*"]).Allowed);

    [Fact]
    public void A_ticket_works_once_and_expires()
    {
        var (tickets, now) = (new ExecTickets(), DateTimeOffset.UnixEpoch);
        for (var i = 0; i <= ExecTickets.CountMax; i++) tickets.Add($"t{i}", "ada", now);

        Assert.Null(tickets.Redeem("t0", now));
        Assert.Equal("ada", tickets.Redeem("t1", now));
        Assert.Null(tickets.Redeem("t1", now));
        Assert.Null(tickets.Redeem("t2", now + ExecTickets.Lifetime));
    }

    [Theory]
    [InlineData("a.b", """ "command": {"value": "sh"} """, "container_id.value")]
    [InlineData("a", """ "command": {} """, "command.value")]
    [InlineData("a", """ "command": {"value": "sh", "uris": [{"value": "/x"}]} """, "command.uris")]
    [InlineData("a", """ "command": {"value": "sh"}, "container": {"type": "MESOS", "hostname": "h"} """, "parent's container")]
    public void A_session_that_asks_for_more_is_refused(string id, string rest, string reason)
    {
        var json = $$"""{"container_id": {"value": "{{id}}", "parent": {"value": "p"} }, {{rest}} }""";

        var call = LaunchSessionCallCodec.Instance.FromJson(Encoding.UTF8.GetBytes(json), Dialect.V1);

        Assert.Contains(reason, ExecCallRules.Validate(call), StringComparison.Ordinal);
    }

    [Theory, InlineData(7, 80, 80), InlineData(7, 31000, 80), InlineData(7, 9, 9), InlineData(0, 80, 31000), InlineData(0, 31000, 31000)]
    public void A_check_may_name_either_side_of_a_published_port(int pid, int named, int used) =>
        Assert.Equal(used, new TaskNetwork(pid == 0 ? null : $"/proc/{pid}/ns/net", [(31000, 80)]).Translate(named));

    private static ExecAccess AccessOf(string acls) => new(false, true, (action, principal, target) =>
        Authorizer.Allows(AclsText.Parse(acls), AuthorizationRequest.Of(action, principal, target)), name => name is "ada" or "bob");
}
