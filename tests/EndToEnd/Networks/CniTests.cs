using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Networks.NetworkScene;

namespace MesosOrleans.Tests.EndToEnd.Networks;

/// <summary>A framework's tasks on CNI networks, with the real plugins.</summary>
public sealed class CniTests
{
    private const string Bridge = "mesos-bridge";

    private const string Server = """
        cd $MESOS_SANDBOX; cat /etc/hosts > hosts; cat /etc/resolv.conf > resolver; busybox hostname > name
        echo $MESOS_TASK_ID > index.html; exec busybox httpd -f -p 80
        """;

    [Fact]
    public async Task Plain_and_OCI_tasks_get_addresses_and_ports_and_keep_them_when_the_agent_is_killed()
    {
        await using var scene = await Start(
            """--default_container_dns={"mesos":[{"network_mode":"CNI","dns":{"nameservers":["10.9.9.9"]}}]}""");
        await using var framework = await scene.Subscribe();
        await framework.Launch(TestFramework.Command("host", "true"));
        await framework.Reaches("host", TaskState.Finished);
        Assert.Equal("", await scene.Shell("iptables-save | grep -v '^#'; ip -o link show type bridge"));

        scene.Define("mapper.conf", """
            {'name':'old','type':'mesos-cni-port-mapper','chain':'MESOS-PORTS','excludeDevices':['old0','other0'],
             'delegate':{'type':'bridge','bridge':'old0','isGateway':true,'ipMasq':true,'dns':{'nameservers':['10.1.0.53']},
               'ipam':{'type':'host-local','subnet':'10.1.0.0/24','dataDir':'LEASES','routes':[{'dst':'0.0.0.0/0'}]}}}
            """);
        scene.Define("list.conflist", """
            {'name':'new','cniVersion':'1.0.0','plugins':[
              {'type':'bridge','bridge':'new0','ipam':{'type':'host-local','subnet':'10.2.0.0/24','dataDir':'LEASES'}},
              {'type':'portmap','capabilities':{'portMappings':true}}]}
            """);
        var plain = TaskOn("plain", Server, null, On(Bridge, (31000, 80)));
        await framework.Launch(
            plain with { Container = plain.Container! with { Hostname = "shop" } },
            TaskOn("image", Server, scene.Image, On("old", (31001, 80)), On("new")));
        var (first, second) = (await Running(framework, "plain"), await Running(framework, "image"));
        Assert.Equal(["mesos-bridge 172.30.240.2 31000"], Networks(first));
        Assert.Equal(["old 10.1.0.2 31001", "new 10.2.0.2 "], Networks(second));
        Assert.Equal(("plain", "image"), (await scene.Page(31000), await scene.Page(31001)));
        Assert.Equal("plain image", await scene.Shell("busybox wget -qO- 127.0.0.1:31000 127.0.0.1:31001 | xargs"));
        Assert.Equal(("shop", "nameserver 10.9.9.9"), (await scene.Page(31000, "name"), await scene.Page(31000, "resolver")));
        Assert.EndsWith("172.30.240.2\tshop", await scene.Page(31000, "hosts"), StringComparison.Ordinal);
        var id = second.ContainerStatus!.ContainerId!.Value.Value;
        Assert.Equal((id, "nameserver 10.1.0.53"), (await scene.Page(31001, "name"), await scene.Page(31001, "resolver")));
        Assert.EndsWith($"10.1.0.2\t{id}\n10.2.0.2\t{id}", await scene.Page(31001, "hosts"), StringComparison.Ordinal);
        Assert.Equal("2", await scene.Shell("iptables -t nat -S | grep -cE 'CNI-DN-.* -i (old0|other0) -j RETURN'"));

        await scene.Agent.Kill9();
        Assert.Equal("plain", await scene.Page(31000));
        foreach (var file in Directory.GetFiles($"{scene.Folder}/cni")) File.Delete(file);
        await scene.StartAgent();
        Assert.Equal("image", await scene.Page(31001));
        foreach (var before in new[] { first, second })
        {
            framework.Scheduler.Kill(before.TaskId);
            var after = await framework.Reaches(before.TaskId.Value, TaskState.Killed);
            Assert.Equal(TaskState.Killed, after.State);
            Assert.Equal(Networks(before), Networks(after));
        }

        await scene.NothingIsTaken();
    }

    [Fact]
    public async Task The_tasks_of_a_group_share_the_network_of_their_executor_also_after_the_agent_is_killed()
    {
        await using var scene = await Start();
        await using var framework = await scene.Subscribe();
        var executor = new ExecutorInfo
        {
            ExecutorId = new("pod"),
            Type = ExecutorType.Default,
            Command = CommandInfo.None,
            Resources = Resources.Parse("cpus:0.1;mem:32"),
            Container = new() { Type = ContainerType.Mesos, Hostname = "pod", NetworkInfos = [On(Bridge, (31000, 80))] },
        };
        var check = new HealthCheck { DelaySeconds = 0, IntervalSeconds = 0.5, GracePeriodSeconds = 120 };
        CommandInfo fetch = new() { Value = "test $(busybox wget -qO- 127.0.0.1:80/name) = $(busybox hostname) && grep -q pod /etc/hosts" };
        await Launch(
            TaskOn("web", Server, scene.Image) with { HealthCheck = check with { Http = new() { Port = 31000 } } },
            Plain("side", "ports:[31000-31000]") with { HealthCheck = check with { Command = fetch } });
        await Healthy("web");
        await Healthy("side");
        Assert.Equal("pod", await scene.Page(31000, "name"));

        await scene.Agent.Kill9();
        await scene.StartAgent();
        await framework.AwaitOfferFrom(scene.Agent);
        await Launch(Plain("late", "disk:1") with { HealthCheck = check with { Command = fetch } });
        await Healthy("late");
        foreach (var task in new[] { "web", "side", "late" })
            Assert.Equal(["mesos-bridge 172.30.240.2 31000"], Networks(framework.StatusesOf(task)[^1]));

        foreach (var task in new[] { "web", "late" }) framework.Scheduler.Kill(new(task));
        await framework.End(["web", "side", "late"]);
        await scene.NothingIsTaken();

        // Another user than the framework's needs a nested container.
        static TaskInfo Plain(string id, string more) =>
            TestFramework.Command(id, "", $"cpus:0.1;mem:32;{more}") with { Command = new() { Value = "sleep 600", User = "nobody" } };

        async Task Launch(params TaskInfo[] tasks)
        {
            var offer = await framework.OfferWith(tasks[^1].Resources);
            var group = tasks.Select(task => task with { SlaveId = offer.SlaveId, Executor = executor, Group = tasks[0].TaskId });
            framework.Scheduler.Accept(offer, group, Filters.None);
        }

        async Task Healthy(string task)
        {
            await framework.Until(
                $"{task} is healthy", () => framework.StatusesOf(task).Any(one => one.Healthy == true || one.State.IsTerminal()));
            Assert.True(framework.EndsOf(task) is [], framework.StatusesOf(task)[^1].Message);
        }
    }

    [Fact, Trait("Invariant", "6 no orphan")]
    public async Task Nothing_stays_taken_after_a_failed_or_hanging_plugin_a_killed_agent_or_a_reboot()
    {
        await using var scene = await Start("--network_cni_timeout=5secs");
        await using var framework = await scene.Subscribe(checkpoint: false);
        Define(scene, "fails", """echo '{"code":7,"msg":"no tunnel","details":"peer is down"}'; exit 1""");
        Define(scene, "hangs", $"[ $CNI_COMMAND = DEL ] || {{ touch {scene.Folder}/hanging; sleep 600; }}");
        Define(scene, "busy", $$"""
            [ $CNI_COMMAND = DEL ] || [ -e {{scene.Folder}}/input ] && exit
            cat > {{scene.Folder}}/input; echo '{"code":11,"msg":"busy"}'; exit 1
            """);
        await framework.Launch(
            TaskOn("fails", "true", null, On("fails", (31000, 80))), TaskOn("hangs", "true", null, On("hangs", (31001, 80))),
            TaskOn("busy", "true", null, On("busy") with { Labels = [new("team", "shop")] }), TaskOn("unknown", "true", null, On("nope")),
            TaskOn("twice", "true", null, On(Bridge), On(Bridge)),
            TaskOn("foreign", "true", null, On(Bridge, (22, 80))) with { Resources = Resources.Parse("cpus:0.1;mem:16") });
        await Fails(framework, "fails", "ADD of the CNI plugin 'fails' failed on the network 'fails': no tunnel peer is down");
        await Fails(framework, "hangs", "hangs did not end within --network_cni_timeout=5secs");
        await Fails(framework, "unknown", "this agent has no network 'nope', only busy, fails, hangs, mesos-bridge");
        await Fails(framework, "twice", "names the network 'mesos-bridge' twice");
        await Fails(framework, "foreign", "port 22 of the host is mapped, but the task's resources do not contain it");
        Assert.Equal(TaskState.Finished, (await framework.Reaches("busy", TaskState.Finished)).State);
        var input = JsonNode.Parse(await scene.Shell($"cat {scene.Folder}/input"))!;
        Assert.Equal("shop", (string?)input["args"]!["org.apache.mesos"]!["network_info"]!["labels"]!["labels"]![0]!["value"]);
        Assert.EndsWith("/24", (string?)input["prevResult"]!["ips"]![0]!["address"], StringComparison.Ordinal);
        await scene.NothingIsTaken();
        Assert.InRange(await Metric(scene, "networks_failed_attachments_total"), 3, 5);
        Assert.NotEqual(0, await Metric(scene, "networks_failed_releases_total"));

        File.Delete($"{scene.Folder}/hanging");
        await framework.Launch(
            TaskOn("runs", "sleep 600", null, On("busy", (31002, 80))), TaskOn("cut", "true", null, On("hangs", (31003, 80))));
        var runs = await Running(framework, "runs");
        await Eventually.Holds("the plugin hangs", () => File.Exists($"{scene.Folder}/hanging"));
        await scene.Agent.Kill9();

        // A reboot takes the namespaces, but not the leases on the disk.
        var meta = $"{scene.Folder}/AgentHost/meta";
        await scene.Shell($"umount -l {meta}/networks/{runs.ContainerStatus!.ContainerId!.Value.Value}/net; echo another > {meta}/boot_id");
        Assert.Contains(await scene.Taken(), line => line.Contains("/leases/busy/", StringComparison.Ordinal));
        await scene.StartAgent();
        await scene.NothingIsTaken();
    }

    [Fact, Trait("Category", "Long")]
    public async Task An_address_and_its_host_port_go_to_nobody_else_until_the_mapping_is_removed()
    {
        await using var scene = await Start("--network_cni_timeout=5secs");
        await using var framework = await scene.Subscribe();
        ShellScript.Write(
            scene.Plugins, "portmap", $"[ $CNI_COMMAND = DEL -a -e {scene.Folder}/stuck ] && exit 1; exec /usr/lib/cni/portmap");
        await scene.Shell($"touch {scene.Folder}/stuck");
        await framework.Launch(TaskOn("first", "true", null, On(Bridge, (31000, 80))));
        await framework.Reaches("first", TaskState.Finished);
        await framework.Launch(TaskOn("second", Server, null, On(Bridge, (31000, 80))));
        await Fails(framework, "second", "host port 31000 is still mapped to container");
        Assert.Contains(await scene.Taken(), line => line.EndsWith("/172.30.240.2", StringComparison.Ordinal));

        File.Delete($"{scene.Folder}/stuck");
        await scene.NothingIsTaken();
        await framework.Launch(TaskOn("third", Server, null, On(Bridge, (31000, 80))));
        Assert.Equal("third", await scene.Page(31000));

        Assert.Equal(0, await Metric(scene, "networks_failed_repairs_total"));
        ShellScript.Write(scene.Plugins, "portmap", "[ $CNI_COMMAND = ADD ] && exit 1; exec /usr/lib/cni/portmap");
        await scene.Shell("iptables -t nat -F");
        await Eventually.Holds("the agent counts the failed repair", async () => await Metric(scene, "networks_failed_repairs_total") > 0);
    }

    private static async Task<double> Metric(NetworkScene scene, string name) =>
        (await ScrapedMetrics.Read($"http://{scene.Machine.Address}:5051")).Value(name);

    /// <summary>Defines a network with masquerading and port mappings, whose last plugin is a script.</summary>
    private static void Define(NetworkScene scene, string name, string script)
    {
        ShellScript.Write(scene.Plugins, name, script);
        var number = Directory.GetFiles($"{scene.Folder}/cni").Length;
        scene.Define(name, $$$"""
            {'name':'{{{name}}}','cniVersion':'0.4.0','plugins':[
              {'type':'bridge','bridge':'{{{name}}}0','isGateway':true,'ipMasq':true,
               'ipam':{'type':'host-local','subnet':'10.{{{number}}}.0.0/24','dataDir':'LEASES'}},
              {'type':'portmap','capabilities':{'portMappings':true}},{'type':'{{{name}}}'}]}
            """);
    }

    private static async Task<TaskStatus> Running(TestFramework framework, string task)
    {
        var status = await framework.Reaches(task, TaskState.Running);
        Assert.True(status.State == TaskState.Running, $"{task}: {status.Message}");
        return status;
    }

    private static async Task Fails(TestFramework framework, string task, string reason)
    {
        var status = await framework.Reaches(task, TaskState.Failed);
        Assert.Contains(reason, status.Message, StringComparison.Ordinal);
        Assert.Equal(TaskState.Failed, status.State);
    }

    private static IEnumerable<string> Networks(TaskStatus status) => status.ContainerStatus!.NetworkInfos.Select(network =>
        $"{network.Name} {Assert.Single(network.IpAddresses).IpAddress} {network.PortMappings.FirstOrDefault()?.HostPort}");
}
