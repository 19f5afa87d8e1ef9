using System.Text.Json;
using MesosOrleans.Audit;
using Xunit;

namespace MesosOrleans.Tests.Unit.Audit;

public sealed class AuditTests
{
    [Fact]
    public void A_flood_pushes_out_only_its_own_entries()
    {
        var trail = new AuditTrail([]);
        var (stored, _) = trail.Append([Entry("ada"), Entry("bob"), Entry("bob")], capacity: 5);

        var (added, dropped) = trail.Append(Enumerable.Range(0, 100).Select(_ => Entry("bob")), capacity: 5);

        Assert.Equal([1, 100, 101, 102, 103], trail.Read(null, null, 10).Select(entry => entry.Number));
        Assert.Equal(stored[1..], dropped);
        Assert.Equal(4, added.Count);
    }

    [Fact]
    public void An_entry_that_is_sent_again_after_a_failover_is_stored_once()
    {
        AuditEntry[] entries = [Entry("ada"), Entry("bob"), Entry("ada")];
        var trail = new AuditTrail(new AuditTrail([]).Append(entries[..2], capacity: 5).Added);

        Assert.Equal(3, Assert.Single(trail.Append(entries, capacity: 5).Added).Number);
        Assert.Equal([entries[2].Id], trail.Read("ada", null, limit: 1).Select(entry => entry.Id));
    }

    [Theory]
    [InlineData("{'id':'web','cmd':'login s3cret','env':{'id':'s3cret','name':'s3cret'},'instances':2}", "id=web instances=2")]
    [InlineData("{'apps':[{'id':'a','secrets':{'id':'s3cret'}}],'groups':[{'id':'g','apps':[{'id':'b'}]}]}", "id=a id=g id=b")]
    [InlineData("{'value':'s3cret','replica':'s3cret','id':{'value':'s3cret'}}", "")]
    [InlineData("{'Role':'shop'}", "Role=shop")]
    [InlineData("{'type':'DRAIN_AGENT','drain_agent':{'agent_id':{'value':'S1'}}}", "agent_id=S1")]
    [InlineData("{'machines':['a',{'hostname':'b'}],'force':false,'reason':'s3cret'}", "machines=a hostname=b")]
    public void Only_listed_names_are_taken_from_a_body(string body, string targets)
    {
        using var json = JsonDocument.Parse(body.Replace('\'', '"'));

        Assert.Equal(targets, string.Join(' ', AuditTargets.OfJson(json.RootElement)));
    }

    [Fact]
    public void A_whole_token_in_a_path_is_hidden_and_a_long_text_is_cut()
    {
        Assert.Equal("DELETE /v2/tokens/mesos-agent-(hidden)", AuditTargets.Clean($"DELETE /v2/tokens/mesos-agent-{new string('x', 500)}"));
        Assert.Equal(303, AuditTargets.Clean(new string('x', 5000)).Length);
    }

    private static AuditEntry Entry(string principal) =>
        new() { Id = Guid.NewGuid(), Principal = principal, Source = "", Action = "", Result = "" };
}
