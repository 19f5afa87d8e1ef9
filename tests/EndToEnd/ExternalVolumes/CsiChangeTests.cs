using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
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

    /// <summary>A FUSE mount whose device nobody reads hangs, and it fails with ENOTCONN once the device is closed.</summary>
    [Fact]
    public async Task A_mount_that_hangs_or_fails_is_a_problem_until_it_works_again()
    {
        Assert.SkipUnless(File.Exists("/dev/fuse"), "needs FUSE");
        await using var scene = await CsiCluster.Start(agents: 0);
        scene.ImageFlags = ["--probe_interval=1secs"];
        await scene.AddMachine(0);
        await CsiCluster.Run(await scene.Subscribe(), 0, CsiCluster.TaskOf("reader", "exec sleep 600"), TaskState.Running);
        var target = scene.Storage.Published.Keys.Single();
        await StatusSays("No problems");

        const string Mount = "exec 3<> /dev/fuse; mount --make-private \"$1\"; "
            + "mount -i -t fuse -o fd=3,rootmode=40000,user_id=0,group_id=0 dead \"$1\"; exec sleep 600";
        await using (var daemon = TestShell.Start(Mount, target))
        {
            await StatusSays("fake/db: it does not answer");
            await daemon.Kill9();
        }

        await StatusSays("fake/db: Transport endpoint is not connected");
        Assert.Contains("an external volume on m0 has a dead mount", (await scene.Mesos("status")).Printed);

        await FakeCsiPlugin.Run("umount", "-l", target);
        await StatusSays("No problems");

        Task StatusSays(string text) => Eventually.Holds(
            $"the status says '{text}'", async () => (await scene.Mesos("status")).Printed.Contains(text, StringComparison.Ordinal));
    }

    private static string AppOf(string context, string command = "sleep 600") => $$"""
        {'cmd':'exec {{command}}','cpus':0.1,'instances':1,'user':'root','role':'shop','secrets':{'login':{'source':'login'} },
         'container':{'type':'MESOS','volumes':[{'containerPath':'data','mode':'RW','external':{'provider':'csi','name':'shared',
           'options':{'pluginName':'fake','capability':{'accessMode':'MULTI_NODE_MULTI_WRITER'},'nodeStageSecret':{'key':'login'},
             'volumeContext':{ {{context}} } } } }]} }
        """;
}
