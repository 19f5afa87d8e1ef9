using CsCheck;
using MesosOrleans.Authorization;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authorization;

public sealed class AclsTextTests
{
    [Theory]
    [InlineData("eng/web/a", false)]
    [InlineData("eng", true)]
    [InlineData("english", true)]
    public void A_percent_sign_stands_for_nested_roles(string role, bool isAllowed) => Assert.Equal(isAllowed, Authorizer.Allows(
        AclsText.Parse("""{"register_frameworks": [{"principals": {"type": "NONE"}, "roles": {"values": ["eng/%"]}}]}"""),
        AuthorizationRequest.Of(AclAction.RegisterFrameworks, "ada", role)));

    [Fact]
    public void An_action_of_1x_is_closed_by_permissive_only_if_it_is_named()
    {
        var acls = AclsText.Parse("""{"permissive": "false", "drain_agents": [], "teardown_frameworks": []}""");

        Assert.False(Authorizer.AllowsAll(acls, AclAction.DrainAgents, "ada"));
        Assert.True(Authorizer.AllowsAll(acls, AclAction.RegisterAgents, "ada"));
        Assert.Contains("register_agents", Assert.Single(acls.Warnings()), StringComparison.Ordinal);
        Assert.True(acls.Rules.ContainsKey(AclAction.ShutdownFrameworks));
    }

    [Fact]
    public void The_JSON_of_Mesos_says_who_may_do_what()
    {
        var acls = AclsText.Parse("""
            {
              "permissive": false,
              "register_frameworks": [{"principals": {"values": ["ads", "web"]}, "roles": {"type": "ANY"}}],
              "run_tasks": [
                {"principals": {"type": "SOME", "values": ["ads"]}, "users": {"values": ["guest"]}},
                {"principals": {"type": "NONE"}, "users": {"values": ["root"]}}
              ],
              "http_get": [{"ips": {"values": ["127.0.0.1"]}, "urls": {"type": "ANY"}}]
            }
            """);

        Assert.False(acls.Permissive);
        Assert.Equal(Entity.Any, acls.Rules[AclAction.RegisterFrameworks][0].Object);
        Assert.Equal("{ads,web}", acls.Rules[AclAction.RegisterFrameworks][0].Subjects[0].ToString());
        Assert.Equal(2, acls.Rules[AclAction.RunTasks].Length);
        Assert.Equal(Entity.None, acls.Rules[AclAction.RunTasks][1].Subjects[0]);
        Assert.Equal(["{}", "{127.0.0.1}", "{}"], acls.Rules[AclAction.HttpGet][0].Subjects.Select(subject => subject.ToString()));
    }

    [Fact]
    public void A_rule_in_a_comment_does_not_count()
    {
        var acls = AclsText.Parse("# closed\n{\n\"permissive\": false, // for now\n  # \"run_tasks\": [],\n/* \"kill_tasks\": [] */}");

        Assert.False(acls.Permissive);
        Assert.Empty(acls.Rules);
    }

    [Fact]
    public void Nothing_said_is_permissive() => Assert.True(AclsText.Parse("{}").Permissive);

    [Fact]
    public void The_older_name_of_registering_is_taken() =>
        Assert.True(AclsText.Parse("""{"receive_offers": [{"principals": {"type": "ANY"}, "roles": {"type": "ANY"}}]}""").Rules.ContainsKey(AclAction.RegisterFrameworks));

    [Theory]
    [InlineData("", "Invalid ACLs format")]
    [InlineData("""{"drain_agents": [{"principals": {"type": "ANY"}, "agents": {"values": ["a"]}}]}""", "agents cannot have values")]
    [InlineData("[]", "expected an object")]
    [InlineData("""{"permissive": "yes"}""", "permissive is neither")]
    [InlineData("""{"run_task": []}""", "did you mean run_tasks?")]
    [InlineData("""{"run_tasks": {}}""", "run_tasks must be a list")]
    [InlineData("""{"run_tasks": [7]}""", "run_tasks[0] must be an object")]
    [InlineData("""{"run_tasks": [{"principal": {"type": "ANY"}}]}""", "run_tasks[0] has no 'principal'")]
    [InlineData("""{"run_tasks": [{"principals": ["ads"]}]}""", "run_tasks[0].principals must be an object")]
    [InlineData("""{"run_tasks": [{"principals": {"type": "ALL"}}]}""", "unknown type")]
    [InlineData("""{"run_tasks": [{"principals": {"values": [7]}}]}""", "run_tasks[0].principals.values is not a list of strings")]
    [InlineData("""{"run_tasks": [{"principals": {"value": ["ads"]}}]}""", "run_tasks[0].principals has the unknown key 'value'")]
    [InlineData("""{"run_tasks": [{"users": {"Type": "NONE", "values": []}}]}""", "run_tasks[0].users has the unknown key 'Type'")]
    [InlineData("""{"run_tasks": [{"principals": {"type": "NONE"}}]}""", "run_tasks[0].users is missing")]
    [InlineData("""{"run_tasks": [{"principals": {}}]}""", "run_tasks[0].principals names nobody")]
    [InlineData("""{"run_tasks": [{"principals": {"type": "ANY", "values": ["ads"]}}]}""", "which the type ANY ignores")]
    [InlineData("""{"run_tasks": [], "run_tasks": []}""", "Invalid ACLs format")]
    [InlineData("""{"receive_offers": [], "register_frameworks": []}""", "under two names")]
    [InlineData("""{"http_get": [{"urls": {"type": "ANY"}}]}""", "http_get[0] names no subject")]
    [InlineData("""{"run_tasks": [{"principals": {"values": ["ads "]}}]}""", "principals.values has white space around 'ads '")]
    public void What_is_wrong_is_told_with_its_place(string text, string message) =>
        Assert.Contains(message, Assert.Throws<FormatException>(() => AclsText.Parse(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void Any_text_is_read_or_refused() => Gen.String[Gen.OneOf(Gen.Char["{}[]\":,0truenl\\ "], Gen.Char), 0, 60].Sample(text =>
    {
        try
        {
            AclsText.Parse(text);
        }
        catch (FormatException)
        {
            // Refused in words.
        }
    });
}
