using System.Text.Json.Nodes;
using MesosOrleans.Services.Definitions;
using Xunit;

namespace MesosOrleans.Tests.Unit.Definitions;

public sealed class TeamNamesTests
{
    private static readonly TeamNames Names = new("shop", ["old"]);

    [Theory]
    [InlineData("/web", "/shop/web")]
    [InlineData("/ads/web", "/shop/ads/web")]
    [InlineData("/shopping", "/shop/shopping")]
    [InlineData("/shop/web", "/shop/web")]
    [InlineData("/old/web", "/old/web")]
    [InlineData("/", "/")]
    public void A_name_lies_in_the_teams_group_unless_the_team_had_it_before(string written, string meant) =>
        Assert.Equal(meant, Names.Qualify(written));

    [Theory]
    [InlineData("{'id':'web','uses':['db','old']}", null, "{'id':'/shop/web','uses':['./db','old']}")]
    [InlineData("{'id':'a/b/web','uses':['a/db','./db']}", null, "{'id':'/shop/a/b/web','uses':['../../a/db','./db']}")]
    [InlineData("{'id':'old/web','uses':['db']}", null, "{'id':'old/web','uses':['/shop/db']}")]
    [InlineData("[{'id':'web','dependencies':['db','/db','old']}]", null, "[{'id':'/shop/web','dependencies':['db','/shop/db','/old']}]")]
    [InlineData("{'id':'web','after':['/a/first']}", "/a/web", "{'id':'web','after':['/shop/a/first']}")]
    [InlineData("{'id':'/a/web'}", "/a/web", "{'id':'/shop/a/web'}")]
    [InlineData("{'app':{'id':'web'}}", null, "{'app':{'id':'/shop/web'}}")]
    [InlineData("{'apps':[{'id':'web'},{'id':'old'}]}", null, "{'apps':[{'id':'/shop/web'},{'id':'old'}]}")]
    [InlineData("{'id':'a','jobs':[{'id':'b'},{'id':'/a/c'}]}", null, "{'id':'/shop/a','jobs':[{'id':'b'},{'id':'/shop/a/c'}]}")]
    [InlineData("{'id':7,'uses':'db','apps':[3,{}]}", null, "{'id':7,'uses':'db','apps':[3,{}]}")]
    public void A_document_keeps_its_meaning_and_a_second_pass_changes_nothing(string written, string? url, string meant)
    {
        var document = JsonNode.Parse(written.Replace('\'', '"'))!;

        Names.Qualify(document, url);
        var once = document.ToJsonString();
        Names.Qualify(document, url is null ? null : Names.Qualify(url));

        Assert.Equal(meant.Replace('\'', '"'), once);
        Assert.Equal(once, document.ToJsonString());
    }
}
