using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Clients;
using MesosOrleans.Protocol;
using MesosOrleans.Services;
using MesosOrleans.Services.Definitions;
using Xunit;
using static MesosOrleans.Tests.Unit.Marathon.Apps;

namespace MesosOrleans.Tests.Unit.Marathon;

public sealed class MarathonPodTests
{
    private const string Imaged = "{'name':'b','image':{'kind':'DOCKER','id':'b:1'}}";

    private const string Whole = """
        'id':'/shop/web','user':'www','role':'shop','scaling':{'kind':'fixed','instances':3},'labels':{'tier':'front'},
        'environment':{'MODE':'fast','PASSWORD':{'secret':'db'}},'secrets':{'db':{'source':'shop-db'}},
        'linuxInfo':{'ipcInfo':{'mode':'PRIVATE','shmSize':256},'seccomp':{'unconfined':true}},
        'executorResources':{'cpus':0.2,'mem':40,'disk':5},'networks':[{'mode':'container','name':'blue'}],
        'volumes':[{'name':'tmp'},{'name':'etc','host':'/etc'},{'name':'key','secret':'db'},
            {'name':'data','persistent':{'type':'root','size':8}}],
        'scheduling':{'backoff':{'backoff':2,'backoffFactor':3,'maxLaunchDelay':40},
            'upgrade':{'minimumHealthCapacity':0.25,'maximumOverCapacity':0},'killSelection':'OLDEST_FIRST',
                'unreachableStrategy':'disabled',
            'placement':{'constraints':[{'fieldName':'rack','operator':'MAX_PER','value':'2'}],'acceptedResourceRoles':['shop']}},
        'uses':['/shop/db'],'dependencies':['/shop/db'],'publish':[{'port':8080,'protocol':'tcp','portName':'http'}],
        'rollout':{'deadlineSeconds':90,'autoRevert':false},'readinessChecks':[{'portName':'http','path':'/ready'}],
        'containers':[
            {'name':'setup','lifecycle':{'role':'init'},'exec':{'command':{'shell':'migrate'}},'resources':{'cpus':0.1,'mem':16}},
            {'name':'web','image':{'kind':'DOCKER','id':'web:1','forcePull':true,'pullConfig':{'secret':'db'}},'user':'app',
             'exec':{'command':{'argv':['serve','-v']},'overrideEntrypoint':true},'resources':{'cpus':0.2,'mem':64,'disk':1,'gpus':1},
             'resourceLimits':{'cpus':'unlimited','mem':100},'environment':{'MODE':'slow'},'labels':{'tier':'web'},
             'endpoints':[{'name':'http','containerPort':80,'hostPort':0,'protocol':['tcp','udp'],'labels':{'a':'b'}}],
             'volumeMounts':[{'name':'data','mountPath':'/data','readOnly':false},{'name':'key','mountPath':'key','readOnly':true}],
             'artifacts':[{'uri':'http://files/a.tgz','extract':false,'destPath':'a'}],'lifecycle':{'killGracePeriodSeconds':7},
             'healthCheck':{'http':{'endpoint':'http','path':'/ok','scheme':'HTTPS'},'intervalSeconds':5,'maxConsecutiveFailures':2},
             'linuxInfo':{'ipcInfo':{'mode':'SHARE_PARENT'},'seccomp':{'unconfined':false}},
             'check':{'tcp':{'endpoint':'http'},'delaySeconds':1}},
            {'name':'proxy','lifecycle':{'role':'sidecar'},'image':{'kind':'DOCKER','id':'proxy:2'},'resources':{'cpus':0.1,'mem':8},
             'endpoints':[{'name':'admin','containerPort':9000}],'healthCheck':{'exec':{'command':{'argv':['probe','a b']}}}}]
        """;

    /// <summary>A pod of these containers. Each gets a command and resources unless it has its own.</summary>
    internal static ServiceDefinition Pod(string containers = "{'name':'a'}", string fields = "")
    {
        var pod = Document(fields);
        pod.TryAdd("id", "web");
        pod["containers"] = Parse($"[{containers}]");
        foreach (var container in pod["containers"]!.AsArray().Select(one => one!.AsObject()))
        {
            container.TryAdd("exec", Parse("{'command':{'shell':'serve'}}"));
            container.TryAdd("resources", Parse("{'cpus':0.1,'mem':32}"));
        }

        return ReadPod(pod);
    }

    [Fact]
    public void Every_field_is_answered_back_and_the_answer_can_be_sent_again()
    {
        var pod = ReadPod(Document(Whole));
        var answer = JsonNode.Parse(StatusWriter.Service(new() { Definition = pod }, default).ToJsonString());

        AssertHas(Document(Whole), answer);
        Assert.True(DefinitionComparer.HasSameConfig(pod, ReadPod(answer)));
        Assert.True(DefinitionComparer.HasSameConfig(pod, ReadPod(PodStatusWriter.Definition(pod))));
        Assert.False(
            DefinitionComparer.HasSameConfig(pod, ReadPod(Document(Whole.Replace("proxy:2", "proxy:3", StringComparison.Ordinal)))));
        Assert.Equal((0.6, 128, 6, 1), (pod.Task.Cpus, pod.Task.Mem, pod.Task.Disk, pod.Task.Gpus));
        Assert.Equal([0, null], pod.Task.Ports.Select(port => port.HostPort));
    }

    [Fact]
    public void A_small_pod_gets_the_defaults_of_Marathon()
    {
        var pod = Pod();

        Assert.Equal((1, 0.2, 64, 10), (pod.Instances, pod.Task.Cpus, pod.Task.Mem, pod.Task.Disk));
        Assert.Empty(pod.Task.Ports);
        AssertHas(
            Document("'networks':[{'mode':'host'}],'executorResources':{'cpus':0.1,'mem':32,'disk':10}"), PodWriter.WriteSettings(pod));
    }

    [Theory]
    [InlineData("'resources':{}", "'resources':{'cpus':1,'mem':128}")]
    [InlineData("'type':'MESOS','tty':false,'linuxInfo':{'ipcInfo':{},'seccomp':{}}", "'tty':null")]
    [InlineData("'image':{'kind':'Docker','id':'x','labels':{}}", "'image':{'kind':'DOCKER','id':'x'}")]
    [InlineData("'resourceLimits':{'cpus':'Unlimited'}", "'resourceLimits':{'cpus':'unlimited'}")]
    [InlineData("'endpoints':[{'name':'e','protocol':['HTTP','tcp','UDP']}]", "'endpoints':[{'name':'e','protocol':['tcp','udp']}]")]
    [InlineData(
        "'endpoints':[{'name':'e','protocol':['http']}],'healthCheck':{'http':{'endpoint':'e','scheme':'https'},'timeoutSeconds':0}",
        "'endpoints':[{'name':'e'}],'healthCheck':{'http':{'endpoint':'e','scheme':'HTTPS'},'timeoutSeconds':0}")]
    [InlineData(
        "'image':{'id':'x'},'linuxInfo':{'ipcInfo':{'shmSize':8}}",
        "'image':{'id':'x'},'linuxInfo':{'ipcInfo':{'mode':'PRIVATE','shmSize':8}}")]
    public void Another_spelling_of_a_container_means_the_same(string given, string meant) =>
        Assert.True(DefinitionComparer.HasSameConfig(Pod($"{{'name':'a',{given}}}"), Pod($"{{'name':'a',{meant}}}")));

    [Theory]
    [InlineData("'scaling':{'kind':'FIXED','instances':1,'maxInstances':8},'networks':[{'mode':'HOST'}],'linuxInfo':{}", "")]
    [InlineData("'scheduling':{'killSelection':'Oldest_First'}", "'scheduling':{'killSelection':'OLDEST_FIRST'}")]
    [InlineData("'scheduling':{'unreachableStrategy':'DISABLED'}", "'scheduling':{'unreachableStrategy':'disabled'}")]
    [InlineData("'scheduling':{'backoff':{'maxLaunchDelaySeconds':9}}", "'scheduling':{'backoff':{'maxLaunchDelay':9}}")]
    [InlineData(
        "'scheduling':{'placement':{'constraints':[{'fieldName':'rack','operator':'group_by'}]}}",
        "'scheduling':{'placement':{'constraints':[{'fieldName':'rack','operator':'GROUP_BY'}]}}")]
    public void Another_spelling_of_a_pod_means_the_same(string given, string meant) =>
        Assert.True(DefinitionComparer.HasSameConfig(Pod(fields: given), Pod(fields: meant)));

    [Fact]
    public void The_gate_sees_the_seccomp_setting_that_a_container_takes_from_its_pod()
    {
        var pod = Pod(Imaged, "'linuxInfo':{'seccomp':{'unconfined':true}}");

        var requests = TemplateRequests.Of(pod.Task, "www", _ => false);

        Assert.Equal(new("security-opt", "seccomp=unconfined"), Assert.Single(requests.SelectMany(request => request.Parameters)));
    }

    /// <summary>Stored pods look like this, and any difference would restart them when their files are sent again.</summary>
    [Fact]
    public void A_pod_without_linuxInfo_stores_none()
    {
        var pod = Pod("{'name':'a'}," + Imaged).Task;
        var image = new ContainerImage { Type = ImageType.Docker, Docker = new("b:1") };

        Assert.Null(pod.Container);
        Assert.Equal(
            [null, new ContainerInfo { Type = ContainerType.Mesos, Mesos = new() { Image = image } }],
            pod.Pod!.Containers.Select(container => container.Task.Container));
    }

    [Theory]
    [InlineData("", "", "/containers must have 1 to")]
    [InlineData("{'name':'a','lifecycle':{'role':'init'}}", "", "/containers needs a container that is neither")]
    [InlineData("{'name':'a','lifecycle':{'role':'helper'}}", "", "/containers(0)/lifecycle/role is 'helper'")]
    [InlineData("{'name':'a'},{'name':'a'}", "", "/containers(1)/name is used by another container")]
    [InlineData("{'name':'A b'}", "", "/containers(0)/name must have")]
    [InlineData("{'name':'a','cmd':'x'}", "", "/containers(0)/cmd is not a known field")]
    [InlineData("{'name':'a','tty':true}", "", "/containers(0)/tty is not supported")]
    [InlineData("{'name':'a','exec':null}", "", "/containers(0)/exec is required")]
    [InlineData("{'name':'a','resources':{'mem':0}}", "", "/containers(0)/resources/mem is 0")]
    [InlineData("{'name':'a','type':'DOCKER'}", "", "/containers(0)/type is 'DOCKER'")]
    [InlineData("{'name':'a','image':{'id':'x','force':true}}", "", "/containers(0)/image/force is not supported: use forcePull")]
    [InlineData("{'name':'a','image':{'id':'x','labels':{'os':'linux'}}}", "", "/containers(0)/image/labels is not supported: choose")]
    [InlineData("{'name':'a','endpoints':[{'hostPort':80}]}", "", "/containers(0)/endpoints(0)/name is required")]
    [InlineData("{'name':'a','endpoints':[{'name':'e','protocol':['upd']}]}", "", "/containers(0)/endpoints(0)/protocol has 'upd'")]
    [InlineData(
        "{'name':'a','endpoints':[{'name':'e','containerPort':80},{'name':'f','containerPort':80,'protocol':['http']}]}",
        "'networks':[{'name':'blue'}]", "/containers(0)/endpoints(1)/containerPort is used by another")]
    [InlineData("{'name':'a'}", "'scaling':{'instances':3,'maxInstances':2}", "/scaling/instances is 3, but maxInstances is 2")]
    [InlineData(
        "{'name':'a'}", "'scheduling':{'backoff':{'maxLaunchDelay':1,'maxLaunchDelaySeconds':2}}",
        "/scheduling/backoff/maxLaunchDelaySeconds differs")]
    [InlineData("{'name':'a'}", "'linuxInfo':{'ipcInfo':{'mode':'PRIVATE'}}", "/linuxInfo/ipcInfo needs an image")]
    [InlineData("{'name':'a','linuxInfo':{'ipcInfo':{'shmSize':8}}}", "", "/containers(0)/linuxInfo/ipcInfo needs an image")]
    [InlineData("{'name':'a','linuxInfo':{'ipcInfo':{'mode':'SHARE_PARENT'}}}," + Imaged, "", "/containers(0)/linuxInfo/ipcInfo needs an")]
    [InlineData(Imaged, "'linuxInfo':{'ipcInfo':{'mode':'SHARE_PARENT','shmSize':8}}", "/linuxInfo/ipcInfo/shmSize needs the mode PRIVATE")]
    [InlineData(Imaged, "'linuxInfo':{'ipcInfo':{'mode':'PRIVATE','shmSize':0}}", "/linuxInfo/ipcInfo/shmSize is 0")]
    [InlineData(Imaged, "'linuxInfo':{'ipcInfo':{'shmSize':'1g'}}", "/linuxInfo/ipcInfo/shmSize must be a number, without a unit")]
    [InlineData(Imaged, "'linuxInfo':{'seccomp':{'profileName':'mine.json'}}", "/linuxInfo/seccomp/profileName is not supported: remove")]
    [InlineData("{'name':'a','linuxInfo':{'seccomp':{'unconfined':false}}}", "", "/containers(0)/linuxInfo/seccomp/unconfined must be")]
    [InlineData("{'name':'a','resources':{'cpus':1,'mem':8,'gpus':0.5}}", "", "/containers(0)/resources/gpus is 0.5")]
    [InlineData("{'name':'a','image':{'kind':'APPC','id':'x'}}", "", "/containers(0)/image/kind is 'APPC'")]
    [InlineData("{'name':'a','labels':{'MESOS_POD_ROLE':'init'}}", "", "/containers(0)/labels/MESOS_POD_ROLE is reserved")]
    [InlineData("{'name':'a','labels':{'disruption_group':'/x'}}", "", "/containers(0)/labels/disruption_group is about the whole pod")]
    [InlineData("{'name':'a','environment':{'A':{'secret':'s'}}}", "", "/containers(0)/environment/A/secret names the alias")]
    [InlineData("{'name':'a','endpoints':[{'name':'e','containerPort':80}]}", "", "/containers(0)/endpoints(0)/containerPort needs a")]
    [InlineData("{'name':'a','endpoints':[{'name':'e'}]},{'name':'b','endpoints':[{'name':'e'}]}", "",
        "/containers(1)/endpoints(0)/name is")]
    [InlineData("{'name':'a','endpoints':[{'name':'e','hostPort':9},{'name':'f','hostPort':9}]}", "",
        "/containers(0)/endpoints(1)/hostPort")]
    [InlineData(
        "{'name':'a','endpoints':[{'name':'e'}]},{'name':'b','healthCheck':{'tcp':{'endpoint':'e'}}}", "",
        "/containers(1)/healthCheck/tcp/endpoint is 'e', but the container has no")]
    [InlineData("{'name':'a','volumeMounts':[{'name':'v','mountPath':'v'}]}", "", "/containers(0)/volumeMounts(0)/name is 'v'")]
    [InlineData("{'name':'a','volumeMounts':[{'name':'v','mountPath':'../v'}]}", "'volumes':[{'name':'v'}]",
        "/containers(0)/volumeMounts(0)")]
    [InlineData("{'name':'a'}", "'volumes':[{'name':'v'},{'name':'v'}]", "/volumes(1)/name is used by another volume")]
    [InlineData("{'name':'a'}", "'volumes':[{'name':'tasks','persistent':{'size':1}}]", "/volumes(0)/name is 'tasks'")]
    [InlineData("{'name':'a'}", "'volumes':[{'name':'v','host':'/v','persistent':{'size':1}}]", "/volumes(0)/persistent must not")]
    [InlineData("{'name':'a'}", "'instances':3", "/instances is a field of apps: in a pod, use scaling.instances")]
    [InlineData("{'name':'a'}", "'env':{'A':'b'}", "/env is a field of apps")]
    [InlineData("{'name':'a'}", "'everyAgent':true,'scaling':{'instances':2}", "/scaling/instances must be 1")]
    [InlineData("{'name':'a','resourceLimits':{'cpus':1}}", "'legacySharedCgroups':true", "/legacySharedCgroups must be false")]
    [InlineData(
        "{'name':'a'}", "'scheduling':{'placement':{'constraints':[{'fieldName':'x','operator':'NEAR'}]}}",
        "/scheduling/placement/constraints(0) has the operator 'NEAR'")]
    public void An_error_names_its_field(string containers, string fields, string error) =>
        Assert.StartsWith(error, Assert.Single(Errors(() => Pod(containers, fields))), StringComparison.Ordinal);

    [Theory]
    [InlineData("{'name':'a'}", "", "-")]
    [InlineData("{'name':'a','user':'x'},{'name':'b'}", "", "- x")]
    [InlineData("{'name':'a','user':'x'},{'name':'b','user':'y'}", "", "x y")]
    [InlineData("{'name':'a','user':'x'},{'name':'b','user':'y'}", "'user':'z'", "z x y")]
    public void Rights_are_needed_for_the_pod_and_for_each_container(string containers, string fields, string users) =>
        Assert.Equal(users, string.Join(' ', Pod(containers, fields).Task.Users().Select(user => user ?? "-")));

    [Fact]
    public void YAML_keeps_texts_and_switches_of_a_pod_apart()
    {
        var file = new DefinitionFile("pod.yaml", Encoding.UTF8.GetBytes("""
            id: web
            environment: {DEBUG: yes, PORT: 0080}
            containers:
              - name: 1
                image: {kind: DOCKER, id: 1.10, forcePull: true}
                exec: {command: {argv: [sleep, 10]}, overrideEntrypoint: true}
                resources: {cpus: 0.5, mem: 64}
            """));
        var pod = ReadPod(file.Root);

        Assert.Equal(["yes", "0080"], pod.Task.Env.Select(variable => variable.Value));
        var container = Assert.Single(pod.Task.Pod!.Containers);
        Assert.Equal(new ContainerImage { Type = ImageType.Docker, Docker = new("1.10"), Cached = false },
            container.Task.Container!.Mesos!.Image);
        Assert.Equal(["sleep", "10"], container.Task.Args);
    }

    [Theory]
    [InlineData("'apps':[]", "/g/app")]
    [InlineData("'pods':[]", "/g/pod")]
    public void A_list_in_a_group_replaces_only_its_own_kind(string group, string deleted)
    {
        ServiceStatus[] stored = [new() { Definition = App("'id':'/g/app'") }, new() { Definition = Pod(fields: "'id':'/g/pod'") }];
        var tree = new GroupTree(new() { Services = [.. stored] });

        Assert.Equal(deleted, Assert.Single(GroupUpdate.Put(tree, "/g", Document(group), GroupWrite.Marathon).Edits).Id);
        var scaled = GroupUpdate.Put(tree, "/g", Document("'scaleBy':3"), GroupWrite.Marathon);
        Assert.Equal([3, 3], scaled.Edits.Select(edit => edit.Definition!.Instances));
        var overwrites = Document("'apps':[{'id':'pod','cmd':'x'}]");
        Assert.Equal(409, Assert.Throws<MarathonException>(() => GroupUpdate.Put(tree, "/g", overwrites, GroupWrite.Marathon)).Status);
    }

    private static ServiceDefinition ReadPod(JsonNode? pod)
    {
        var errors = new FieldErrors();
        var fields = new JsonFields(pod, "", errors);
        var definition = PodReader.Read(fields);
        fields.RefuseUnknown();
        errors.ThrowIfAny();
        return definition;
    }
}
