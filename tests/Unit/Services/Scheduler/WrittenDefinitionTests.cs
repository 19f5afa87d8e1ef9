using System.Text.Json.Nodes;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using MesosOrleans.Services.Jobs;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class WrittenDefinitionTests
{
    [Theory]
    [InlineData("{'id':'/web','cmd':'x'}"), InlineData("{'id':'/web','cmd':'x','portDefinitions':[],'env':{'EMPTY':''}}")]
    [InlineData("{'id':'/web','cmd':'x','healthChecks':[{'protocol':'MESOS_HTTP','intervalSeconds':2}],'rollout':{'canaries':1}}")]
    [InlineData("{'id':'/web','cmd':'x','portDefinitions':[{'port':10080}],'requirePorts':true}")]
    public void A_stored_app_reads_as_it_was_written(string written)
    {
        var json = JsonNode.Parse(written.Replace('\'', '"'));
        var stored = new ServiceWorld().Put(AppReader.Read(new JsonFields(json, "", new FieldErrors()))).Definitions[0];

        var brief = BriefSettings.Of(stored);

        Assert.True(JsonNode.DeepEquals(json, brief), brief.ToJsonString());
    }

    [Fact]
    public void A_stored_job_reads_as_it_was_written()
    {
        var json = JsonNode.Parse("""{"id":"report","cmd":"x","cron":"0 3 * * *","retries":2}""");

        var brief = BriefSettings.Of(JobJson.Read(json, null, DateTimeOffset.UnixEpoch), DateTimeOffset.UnixEpoch);

        Assert.True(JsonNode.DeepEquals(json, brief), brief.ToJsonString());
    }

    [Theory, InlineData("db", "/shop/db"), InlineData("../db", "/shop/db"), InlineData("cache", "/shop/web/cache")]
    [InlineData("nothing", "/shop/nothing")]
    public void A_groups_dependency_takes_Marathons_rule_only_where_ours_finds_nothing(string written, string meant)
    {
        var file = JsonNode.Parse($$"""
            {"id":"shop","groups":[{"id":"db","apps":[{"id":"a","cmd":"x"}]},
                {"id":"web","dependencies":["{{written}}"],"apps":[{"id":"cache","cmd":"x"},{"id":"db","cmd":"x"}]}]}
            """);

        var change = GroupUpdate.Put(new GroupTree(new ServicesView()), ServiceIds.Root, file, GroupWrite.File);

        Assert.Equal([meant], change.PutGroups.Single(group => group.Id == "/shop/web").Dependencies);
    }
}
