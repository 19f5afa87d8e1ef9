using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.ExternalVolumes;

public sealed class CsiServiceTests
{
    private const string Owner = "'user':'daemon','role':'shop'";
    private const string Secrets = "'secrets':{'login':{'source':'storage-login'}}";

    private const string Plain =
        "'external':{'provider':'csi','name':'db','options':{'pluginName':'fake','capability':{'accessMode':'SINGLE_NODE_WRITER'}}}";

    private const string WithOptions = """
        'external':{'provider':'csi','name':'db','options':{'pluginName':'fake',
            'capability':{'accessType':'mount','accessMode':'SINGLE_NODE_WRITER','fsType':'xfs','mountFlags':['noatime','pass=swordfish']},
            'nodeStageSecret':{'key':'login'},'nodePublishSecret':{'token':'login'},'volumeContext':{'pool':'fast'}}}
        """;

    [Fact]
    public async Task A_granted_volume_follows_an_app_a_pod_and_a_job_from_machine_to_machine()
    {
        await using var scene = await CsiCluster.Start(agents: 2);
        var (api, file) = (scene.Api, $"{scene.Storage.Folder}/db/file");
        RootFilesystem.Make($"{scene.Cluster.Folder}/image");
        var image = $"file://{scene.Cluster.Folder}/image";
        var app = AppOf("m0", "echo plain >> data/file", Plain);
        Assert.Contains("privilege allow shop --privileges=csi:fake/db", $"{await api.Expect(403, "PUT apps/db", app)}");
        Assert.Equal(0, (await scene.Mesos("privilege", "allow", "shop", "--privileges=csi:fake/db")).Code);

        await api.Deploy("PUT apps/db", app, 201);
        await AwaitLines(file, "plain");
        Assert.Matches(@"External volume fake/db is held by db\S+ on m0", (await scene.Mesos("describe", "db")).Printed);
        Assert.Contains("must be 0 or 1", $"{await api.Expect(422, "PUT apps/db", "{'instances':2}")}");

        await api.Deploy("PUT apps/db", AppOf("m1", "echo image >> /var/db/file", Plain, "/var/db", $"'docker':{{'image':'{image}'}},"));
        await AwaitLines(file, "plain", "image");
        await api.Deploy("DELETE apps/db");

        var pod = $$"""
            {'id':'/pod',{{Owner}},'volumes':[{'name':'v',{{Plain}} }],'containers':[
              {'name':'init','lifecycle':{'role':'init'},'exec':{'command':{'shell':'! touch data/other'} },
               'resources':{'cpus':0.1,'mem':32},'volumeMounts':[{'name':'v','mountPath':'data','readOnly':true}]},
              {'name':'main','image':{'kind':'DOCKER','id':'{{image}}'},
               'exec':{'command':{'shell':'echo pod >> /db/file; exec sleep 600'} },
               'resources':{'cpus':0.1,'mem':32},'volumeMounts':[{'name':'v','mountPath':'/db'}]}]}
            """;
        await api.Expect(201, "POST pods", pod);
        await AwaitLines(file, "plain", "image", "pod");
        Assert.Single(await scene.Claims());
        Assert.Contains("External volume fake/db is held by", (await scene.Mesos("describe", "pod")).Printed);
        await api.Expect(202, "DELETE pods/pod?force=true");
        await scene.AwaitClaims();

        var volumes = $"'container':{{'type':'MESOS','volumes':[{{'containerPath':'data',{Plain}}}]}}";
        await api.Expect(201, "PUT jobs/dump", $"{{'cmd':'echo job >> data/file','cpus':0.1,{Owner},{volumes}}}");
        await api.Expect(201, "POST jobs/dump/runs");
        await AwaitLines(file, "plain", "image", "pod", "job");
        Assert.Contains("External volume fake/db ", (await scene.Mesos("describe", "job", "dump")).Printed);
        await scene.AssertClean();
    }

    [Fact]
    public async Task A_copy_moves_with_a_drain_but_leaves_a_lost_machine_only_on_a_persons_word()
    {
        await using var scene = await CsiCluster.Start(agents: 2, "--slave_ping_timeout=1secs", "--max_slave_ping_timeouts=5");
        var volumes = $"'container':{{'type':'MESOS','volumes':[{{'containerPath':'data',{Plain}}}]}}";
        var file = $"{scene.Storage.Folder}/db/file";
        await scene.Api.Deploy("PUT apps/db", $"{{'cmd':'echo $HOST >> data/file; exec sleep 600','cpus':0.1,{volumes}}}", 201);
        var (first, second) = (await scene.Claims())[0].EndsWith("m0", StringComparison.Ordinal) ? (0, 1) : (1, 0);
        await AwaitLines(file, $"m{first}");

        await Succeeds(scene.Mesos("drain", $"m{first}"));
        await AwaitLines(file, $"m{first}", $"m{second}");
        await Succeeds(scene.Mesos("undrain", $"m{first}"));

        await scene.LosePower(second);
        await scene.Api.Until("apps/db/tasks", answer => $"{answer}".Contains("TASK_UNREACHABLE", StringComparison.Ordinal));
        Assert.Matches($@"fake/db is held by db\S+ on m{second}", (await scene.Mesos("describe", "db")).Printed);
        await Succeeds(scene.Mesos("volumes", "release", "fake/db", "--yes"));
        await Succeeds(scene.Mesos("service", "restart", "db"));
        await AwaitLines(file, $"m{first}", $"m{second}", $"m{first}");
        await scene.Api.Deploy("DELETE apps/db");
        await scene.AssertClean();
    }

    [Fact]
    public async Task Options_need_the_whole_plugin_and_secrets_reach_only_the_plugin()
    {
        await using var scene = await CsiCluster.Start(agents: 1);
        var (api, plugin) = (scene.Api, scene.Plugins[0]);
        await api.Expect(200, "PUT secrets/storage-login?role=shop", $"{{'value':'{Convert.ToBase64String("hunter2"u8)}'}}");
        await scene.Mesos("privilege", "allow", "shop", "--privileges=csi:fake/db");
        var app = AppOf("m0", "true", WithOptions).Replace(Owner, $"{Owner},{Secrets}", StringComparison.Ordinal);
        Assert.Contains("with a context, mount flags", $"{await api.Expect(403, "PUT apps/db", app)}");

        await scene.Mesos("privilege", "allow", "shop", "--privileges=csi:fake");
        plugin.Fail("NodePublishVolume", FakeCsiPlugin.Internal, "mount -o noatime,pass=swordfish,key=hunter2 failed");
        var deployment = await api.Begin("PUT apps/db", app, 201);
        await scene.Cluster.Agents[0].Says("mount -o noatime,(hidden),key=(hidden) failed");
        plugin.Before.Clear();
        await api.Ends(deployment);

        const string Capability = "db mode=1 fs[xfs,noatime,pass=swordfish]";
        Assert.Contains($"NodeStageVolume {Capability} secrets[key=hunter2] context[pool=fast]", plugin.Calls);
        Assert.Contains($"NodePublishVolume {Capability} readonly=0 secrets[token=hunter2] context[pool=fast]", plugin.Calls);
        var records = string.Concat(Directory.GetFiles($"{scene.Cluster.Folder}/agent-0/meta/csi").Select(File.ReadAllText));
        Assert.DoesNotMatch("hunter2|swordfish", scene.Cluster.Agents[0].Output + scene.Cluster.Silo.Output + records);
        await api.Deploy("DELETE apps/db");
        await scene.AssertClean();
    }

    private static string AppOf(string host, string command, string external, string path = "data", string image = "") => $$"""
        {'cmd':'{{command}}; exec sleep 600','cpus':0.1,{{Owner}},'constraints':[['hostname','IS','{{host}}']],
         'container':{'type':'MESOS',{{image}}'volumes':[{'containerPath':'{{path}}','mode':'RW',{{external}} }]} }
        """;

    private static async Task Succeeds(Task<Answer> command)
    {
        var answer = await command;
        Assert.True(answer.Code == 0, answer.Errors);
    }

    private static Task AwaitLines(string file, params string[] lines) =>
        Eventually.Holds($"the volume has {lines[^1]}", () => File.Exists(file) && File.ReadAllLines(file).SequenceEqual(lines));
}
