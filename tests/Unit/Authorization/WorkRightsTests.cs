using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Unit.Authorization;

public sealed class WorkRightsTests
{
    private const string OwnUser = "'run_tasks':[{ADA,'users':{'values':['ada']}},{ADA,'users':{'type':'NONE'}}]";
    private const string Kill = "'kill_tasks':[{ADA,'framework_principals':";

    [Theory]
    [InlineData("", true, true, true)]
    [InlineData(OwnUser, true, false, false)]
    [InlineData(OwnUser + "," + Kill + "{'type':'NONE'}}]", true, false, false)]
    [InlineData(OwnUser + "," + Kill + "{'values':['mesos:services']}}]", true, false, false)]
    [InlineData(OwnUser + "," + Kill + "{'type':'ANY'}}]", true, true, false)]
    [InlineData(Kill + "{'type':'NONE'}}]", false, false, true)]
    public void Killing_follows_the_tasks_owner(string rules, bool killsOwn, bool killsOther, bool shutsDown)
    {
        var rights = new WorkRights(Parse(rules), "ada");

        Assert.Equal((killsOwn, killsOther, shutsDown), (Kills("ada"), Kills("bob"), rights.ToShutDown() is null));

        bool Kills(string user) => rights.ToActOn(new(user, "*"), AclAction.KillTasks) is null;
    }

    [Theory, InlineData("a/b", true), InlineData("a/x,;", false), InlineData("ab", false), InlineData("*", true)]
    public void A_pass_carries_the_view_rules_in_their_order(string role, bool isShown)
    {
        var acls = Parse("'permissive':false,'view_roles':[{'principals':{'type':'NONE'},'roles':{'values':['a/x,;']}},"
            + "{ADA,'roles':{'values':['a/%']}}]");
        var (agent, id, now) = (new Credential("agent", "secret"), new SlaveId("s"), DateTimeOffset.UnixEpoch);
        var pass = AgentPass.Make(agent, id, new("ada", SandboxRights.All) { Views = new ViewFilter(acls, "ada").Rights }, now);

        Assert.Equal(isShown ? null : "view_roles", AgentPass.Read(pass, agent, id, now)!.Views.HiddenBy(new WorkOwner("www", role)));
    }

    private static Acls Parse(string rules) =>
        AclsText.Parse($"{{{rules}}}".Replace("ADA", "'principals':{'values':['ada']}", StringComparison.Ordinal).Replace('\'', '"'));
}
