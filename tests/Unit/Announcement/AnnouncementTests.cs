using System.Text;
using MesosOrleans.Announcement;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.ZooKeeper;
using Xunit;

namespace MesosOrleans.Tests.Unit.Announcement;

public sealed class AnnouncementTests
{
    private static readonly MasterNode Own = new("json.info_0000000005", "a:1", false, []);

    [Theory]
    [InlineData("gone:1", false, 0, true)]
    [InlineData("gone:1", false, 1, false)]
    [InlineData("member:1", false, 0, false)]
    [InlineData("mesos:1", true, 0, false)]
    [InlineData(null, false, 0, false)]
    public void Only_the_unheld_node_of_a_former_silo_is_deleted(string? address, bool isEphemeral, int holders, bool isDeleted)
    {
        var other = new MasterNode("json.info_0000000001", address, isEphemeral, new string[holders]);

        var plan = Plan("json", other, Own);

        Assert.Equal([Own], plan.Own);
        Assert.Equal(isDeleted ? [other] : [], plan.Stale);
    }

    [Fact]
    public void A_change_to_both_formats_replaces_the_json_node_so_that_protobuf_leads()
    {
        MasterNode[] pair = [Own with { Name = "info_0000000006" }, Own with { Name = "json.info_0000000007" }];

        Assert.Empty(Plan("both", Own).Own);
        Assert.Equal(pair, Plan("both", [Own, .. pair]).Own);
        Assert.Equal([Own], Plan("both", [Own, .. pair]).Stale);
    }

    [Theory]
    [InlineData("", "master@10.0.0.1:5050", "10.0.0.1:5050")]
    [InlineData("json.info_", """{"id":"m","ip":16777343,"port":7,"capabilities":[{"type":"AGENT_UPDATE"}]}""", "127.0.0.1:7")]
    [InlineData("json.info_", """{"id":"m","ip":0,"port":7,"address":{"ip":"::1","port":8}}""", "[::1]:8")]
    [InlineData("json.info_", "{", null)]
    [InlineData("info_", "garbage", null)]
    public void Every_form_of_node_gives_its_address(string label, string data, string? address) =>
        Assert.Equal(address, MasterNode.AddressOf(label, Encoding.UTF8.GetBytes(data)));

    [Fact]
    public void The_agent_keeps_the_password_and_does_not_show_it()
    {
        const string Url = "zk://user:p@ss/word@a,[::1]:2182/x/y/";

        var flags = AgentFlags.Set.Parse([$"--master={Url}"]);

        Assert.Equal("user:p@ss/word", ZooKeeperUrl.Parse(AgentMasterKind.TextOf(flags.Get(AgentFlags.Master))).Login);
        Assert.Equal("zk://***@a:2181,[::1]:2182/x/y", flags.Shown["master"]);
    }

    [Theory]
    [InlineData("u:secret@a:2181/mesos", "is not a ZooKeeper URL")]
    [InlineData("zk://secret@a/mesos", "lacks a user")]
    [InlineData("zk://u:secret@a:2181/", "no valid path")]
    [InlineData("zk://u:secret@a/x/../y", "no valid path")]
    [InlineData("zk://u:secret@a,b:99999/x", "invalid server 'b:99999'")]
    public void A_bad_url_is_explained_without_its_password(string url, string reason)
    {
        var message = Assert.Throws<FormatException>(() => ZooKeeperUrl.Parse(url)).Message;

        Assert.Contains(reason, message, StringComparison.Ordinal);
        Assert.DoesNotContain("secret", message, StringComparison.Ordinal);
    }

    private static AnnouncementPlan Plan(string format, params MasterNode[] nodes) =>
        AnnouncementPlan.Of(nodes, "a:1", AnnouncementPlan.LabelsOf(format), ["a:1", "member:1"]);
}
