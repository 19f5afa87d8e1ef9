using System.Text;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.ExternalVolumes;

/// <summary>What changes beneath a copy that has a shared external volume mounted.</summary>
public sealed class CsiChangeTests
{
    [Fact]
    public async Task A_changed_context_or_secret_is_refused_while_the_old_one_is_mounted_and_applied_afterwards()
    {
        await using var scene = await CsiCluster.Start(agents: 1);
        var (api, plugin) = (scene.Api, scene.Plugins[0]);
        await SetLogin("first");
        await api.Deploy("PUT apps/web", AppOf("'share':'old','pool':'a'"), 201);

        // The order of a map is no change, so two copies share the mount.
        await api.Deploy("PUT apps/web", AppOf("'pool':'a','share':'old'", "sleep 601"));

        await IsRefused(AppOf("'share':'new','pool':'a'"));
        await SetLogin("second");
        await IsRefused(AppOf("'share':'old','pool':'a'", "sleep 602"));
        Assert.DoesNotContain(plugin.Calls, call => call.Contains("share=new", StringComparison.Ordinal));
        Assert.DoesNotContain(plugin.Calls, call => call.Contains("key=second", StringComparison.Ordinal));

        await api.Deploy("PUT apps/web?force=true", "{'instances':0}");
        await scene.AwaitClaims();
        await api.Deploy("PUT apps/web", AppOf("'share':'new'"));
        Assert.Contains("NodeStageVolume shared mode=5 fs[] secrets[key=second] context[share=new]", plugin.Calls);
        await api.Deploy("DELETE apps/web");
        await scene.AssertClean();

        Task SetLogin(string value) =>
            api.Expect(200, "PUT secrets/login?role=shop", $"{{'value':'{Convert.ToBase64String(Encoding.UTF8.GetBytes(value))}'}}");

        async Task IsRefused(string app)
        {
            var version = (string?)(await api.Expect(200, "PUT apps/web?force=true", app))!["version"];
            var answer = await api.Until("apps/web", one => (string?)one["app"]!["lastTaskFailure"]?["version"] == version);
            Assert.Contains("mounted with another volumeContext, nodeStageSecret", (string?)answer["app"]!["lastTaskFailure"]!["message"]);
        }
    }

    private static string AppOf(string context, string command = "sleep 600") => $$"""
        {'cmd':'exec {{command}}','cpus':0.1,'instances':1,'user':'root','role':'shop','secrets':{'login':{'source':'login'} },
         'container':{'type':'MESOS','volumes':[{'containerPath':'data','mode':'RW','external':{'provider':'csi','name':'shared',
           'options':{'pluginName':'fake','capability':{'accessMode':'MULTI_NODE_MULTI_WRITER'},'nodeStageSecret':{'key':'login'},
             'volumeContext':{ {{context}} } } } }]} }
        """;
}
