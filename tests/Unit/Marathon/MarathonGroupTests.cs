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
        string.Join(' ', Put(Tree, group, prunes).Edits.Select(e => $"{e.Id}={e.Definition?.Instances}")));

    [Theory]
    [InlineData("'id':'/gg','apps':[]", "/id must be '/g'")]
    [InlineData("'apps':[{'id':'../gg/c','cmd':'x'}]", "/apps(0)/id must be below")]
    [InlineData("'apps':[{'id':'a','cmd':'x'},{'id':'/g/a','cmd':'x'}]", "/apps(1)/id is given twice")]
    [InlineData("'groups':[{'id':'s','apps':[{'id':'a'}]}]", "/groups(0)/apps(0)/cmd is required")]
    [InlineData("'pods':[{'id':'p'}]", "/pods(0)/containers must have 1 to")]
    [InlineData("'version':'2020-01-31T12:00:00.000Z'", "/version is not supported")]
    [InlineData("'apps':[],'version':'yesterday'", "/version must be a time")]
    [InlineData("'scaleBy':2,'apps':[]", "/apps must not")]
    public void An_error_names_its_field(string group, string error) =>
        Assert.StartsWith(error, Assert.Single(Errors(() => Put(Tree, group))), StringComparison.Ordinal);

    [Theory]
    [InlineData("", true, -3, true), InlineData(",'priority':null", true, 0, true), InlineData("", false, 0, false)]
    public void Only_Marathons_PUT_keeps_the_fields_that_its_GET_hides(string more, bool isMarathons, int priority, bool isOnEveryAgent)
    {
        var stored = App("'id':'/g/a','priority':-3,'everyAgent':true");
        var tree = new GroupTree(new ServicesView { Services = [new() { Definition = stored }] });

        var change = Put(tree, $"'apps':[{{'id':'a','cmd':'x'{more}}}]", isMarathons);

        var app = Assert.Single(change.Edits).Definition!;
        Assert.Equal((priority, isOnEveryAgent), (app.Priority, app.EveryAgent));
    }

    [Theory, InlineData("'versionInfo':{}", -3), InlineData("'versionInfo':{},'everyAgent':false,'rollout':{}", 0)]
    public void A_file_that_Marathons_GET_wrote_keeps_the_fields_that_it_could_not_have(string report, int priority)
    {
        var tree = new GroupTree(new ServicesView { Services = [new() { Definition = App("'id':'/g/a','priority':-3") }] });

        var change = Put(tree, $"'apps':[{{'id':'a','cmd':'x',{report}}}]", isMarathons: false);

        Assert.Equal(priority, Assert.Single(change.Edits).Definition!.Priority);
    }

    [Fact]
    public void A_PUT_keeps_the_volumes_of_what_it_omits_and_deletes_nothing_newer_than_its_version()
    {
        var app = App("'id':'/g/a'") with { Version = new(2020, 1, 2, 0, 0, 0, TimeSpan.Zero) };
        var tree = new GroupTree(new ServicesView { Services = [new() { Definition = app }] });

        Assert.True(Put(tree, "'apps':[],'version':'2020-01-02T00:00:00.000Z'").KeepsVolumes);
        var refusal = Assert.Throws<MarathonException>(() => Put(tree, "'apps':[],'version':'2020-01-01T00:00:00.000Z'"));
        Assert.Contains("would delete /g/a", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("'groups':[{'id':'in','apps':[],'version':'2020-01-01T00:00:00.000Z'},{'id':'bare'}]", "/g/in/a")]
    [InlineData("'groups':[{'id':'in'}],'version':'2020-01-01T00:00:00.000Z'", "/g/bare")]
    [InlineData("'apps':[{'id':'/g/old','cmd':'x','version':'2020-01-01T00:00:00.000Z','versionInfo':{}}]", "/g/new")]
    public void A_stale_document_deletes_nothing_that_may_be_newer(string group, string spared)
    {
        var now = new DateTimeOffset(2020, 1, 2, 0, 0, 0, TimeSpan.Zero);
        var apps = "/g/in/a /g/new".Split(' ').Select(id => new ServiceStatus { Definition = App($"'id':'{id}'") with { Version = now } });
        var tree = new GroupTree(new() { Services = [.. apps], Groups = [new() { Id = "/g/bare" }], Version = now });

        Assert.Contains($"delete {spared},", Assert.Throws<MarathonException>(() => Put(tree, group)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public void An_answer_of_GET_is_no_file_to_prune_by()
    {
        var answer = Document("'apps':[],'version':'2020-01-01T00:00:00.000Z'");

        var errors = Errors(() => GroupUpdate.Put(Tree, "/g", answer, GroupWrite.WholeFile));

        Assert.StartsWith("/version marks an answer of GET", Assert.Single(errors), StringComparison.Ordinal);
    }

    [Theory, InlineData("", false, null), InlineData("", true, "[]"), InlineData(",'dependencies':['/y']", false, """["/y"]""")]
    public void A_plan_shows_each_change_of_a_groups_dependencies(string more, bool isWhole, string? shown)
    {
        var tree = new GroupTree(new ServicesView { Groups = [new() { Id = "/g", Dependencies = ["/x"] }] });

        var change = GroupUpdate.Put(tree, "/g", Document($"'apps':[]{more}"), isWhole ? GroupWrite.WholeFile : GroupWrite.File);

        Assert.Equal(shown, DeploymentWriter.GroupChanges(tree, change.PutGroups).SingleOrDefault()?.Fields[0].To!.ToJsonString());
    }

    [Fact]
    public void Scaling_a_group_leaves_its_shared_volume_alone()
    {
        const string Volume = "'container':{'volumes':[{'containerPath':'data','mode':'RW','persistent':{'size':1}}]}";
        var holder = new ServiceStatus { Definition = App($"'id':'/g/data.volume',{Volume}") };
        var tree = new GroupTree(new ServicesView { Services = [Stored("/g/a"), holder] });

        Assert.Equal(["/g/a"], Put(tree, "'scaleBy':2").Edits.Select(edit => edit.Id));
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

    private static ServiceChange Put(GroupTree tree, string group, bool isMarathons = true) =>
        GroupUpdate.Put(tree, "/g", Document(group), isMarathons ? GroupWrite.Marathon : GroupWrite.File);

    private static ServiceStatus Stored(string id) => new() { Definition = App($"'id':'{id}','instances':10") };
}
