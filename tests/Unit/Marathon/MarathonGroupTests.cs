using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using Xunit;
using static MesosOrleans.Tests.Unit.Marathon.Apps;

namespace MesosOrleans.Tests.Unit.Marathon;

public sealed class MarathonGroupTests
{
    private static readonly GroupTree Tree = new(new ServicesView { Services = [Stored("/g/a"), Stored("/g/sub/b"), Stored("/gg/c")] });

    [Theory]
    [InlineData("'id':'g','apps':[{'id':'n','cmd':'x'}]", true, "/g/n=1 /g/a=")]
    [InlineData("'id':'g','apps':[{'id':'n','cmd':'x'}]", false, "/g/n=1")]
    [InlineData("'groups':[]", true, "/g/sub/b=")]
    [InlineData("'groups':[{'id':'sub'}]", true, "")]
    [InlineData("'groups':[],'apps':[{'id':'sub/b','cmd':'x'}]", true, "/g/sub/b=1 /g/a=")]
    [InlineData("'scaleBy':1.1", true, "/g/a=11 /g/sub/b=11")]
    public void A_list_that_is_given_replaces_the_stored_one(string group, bool prunes, string edits) => Assert.Equal(
        edits,
        string.Join(' ', GroupUpdate.Put(Tree, "/g", Document(group), prunes).Edits.Select(e => $"{e.Id}={e.Definition?.Instances}")));

    [Theory]
    [InlineData("'id':'/gg','apps':[]", "/id must be '/g'")]
    [InlineData("'apps':[{'id':'../gg/c','cmd':'x'}]", "/apps(0)/id must be below")]
    [InlineData("'apps':[{'id':'a','cmd':'x'},{'id':'/g/a','cmd':'x'}]", "/apps(1)/id is given twice")]
    [InlineData("'groups':[{'id':'s','apps':[{'id':'a'}]}]", "/groups(0)/apps(0)/cmd is required")]
    [InlineData("'pods':[{'id':'p'}]", "/pods(0)/containers must have 1 to")]
    [InlineData("'version':'2020-01-31T12:00:00.000Z'", "/version is not supported")]
    [InlineData("'scaleBy':2,'apps':[]", "/apps must not")]
    public void An_error_names_its_field(string group, string error) =>
        Assert.StartsWith(error, Assert.Single(Errors(() => GroupUpdate.Put(Tree, "/g", Document(group), true))), StringComparison.Ordinal);

    [Theory]
    [InlineData("", true, -3, true), InlineData(",'priority':null", true, 0, true), InlineData("", false, 0, false)]
    public void Only_Marathons_PUT_keeps_the_fields_that_its_GET_hides(string more, bool isMarathons, int priority, bool isOnEveryAgent)
    {
        var stored = App("'id':'/g/a','priority':-3,'everyAgent':true");
        var tree = new GroupTree(new ServicesView { Services = [new() { Definition = stored }] });

        var change = GroupUpdate.Put(tree, "/g", Document($"'apps':[{{'id':'a','cmd':'x'{more}}}]"), prunes: isMarathons);

        var app = Assert.Single(change.Edits).Definition!;
        Assert.Equal((priority, isOnEveryAgent), (app.Priority, app.EveryAgent));
    }

    [Fact]
    public void Scaling_a_group_leaves_its_shared_volume_alone()
    {
        const string Volume = "'container':{'volumes':[{'containerPath':'data','mode':'RW','persistent':{'size':1}}]}";
        var holder = new ServiceStatus { Definition = App($"'id':'/g/data.volume',{Volume}") };
        var tree = new GroupTree(new ServicesView { Services = [Stored("/g/a"), holder] });

        Assert.Equal(["/g/a"], GroupUpdate.Put(tree, "/g", Document("'scaleBy':2"), prunes: true).Edits.Select(edit => edit.Id));
    }

    [Fact]
    public void Null_in_a_partial_update_removes_one_of_our_fields_and_none_of_Marathons()
    {
        var merged = Read(AppUpdate.Merge(App("'priority':-3,'instances':4"), Document("'priority':null,'instances':null")));

        Assert.Equal((0, 4), (merged.Priority, merged.Instances));
    }

    [Fact]
    public void The_IDs_of_apps_imply_their_groups() => AssertHas(
        Document("'apps':[],'groups':[{'id':'/g','apps':['/g/a'],'groups':[{'id':'/g/sub','apps':['/g/sub/b']}]},{'id':'/gg'}]"),
        Tree.Write("/", app => app.Definition.Id, withGroups: true));

    [Fact]
    public void A_list_that_is_not_embedded_is_absent_and_not_empty() => Assert.Equal(
        ["id", "dependencies", "version"], Tree.Write("/g", writeApp: null, withGroups: false, withPods: false).Select(one => one.Key));

    private static ServiceStatus Stored(string id) => new() { Definition = App($"'id':'{id}','instances':10") };
}
