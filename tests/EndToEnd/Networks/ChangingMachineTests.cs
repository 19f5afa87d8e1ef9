using System.Net;
using System.Net.Sockets;
using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;
using static MesosOrleans.Tests.EndToEnd.Networks.NetworkScene;

namespace MesosOrleans.Tests.EndToEnd.Networks;

/// <summary>The agent does not take its machine's firewall, bridges, tracked flows and routes for granted.</summary>
public sealed class ChangingMachineTests
{
    private const string Bridge = "mesos-bridge";
    private const string Server = "cd $MESOS_SANDBOX; echo $MESOS_TASK_ID > index.html; exec busybox httpd -f -p 80";

    private const string OwnNetwork = """
        {'name':'own','cniVersion':'1.0.0','plugins':[
          {'type':'bridge','bridge':'own0','isDefaultGateway':true,'ipMasq':true,
           'ipam':{'type':'host-local','subnet':'10.1.0.0/24','dataDir':'LEASES'}},
          {'type':'portmap','capabilities':{'portMappings':true}}]}
        """;

    [Fact]
    public async Task Running_containers_get_back_their_rules_and_their_bridge_also_from_a_restarted_agent()
    {
        await using var scene = await Start();
        await using var framework = await scene.Subscribe();
        scene.Define("own.conflist", OwnNetwork);
        await framework.Launch(TaskOn("a", Server, null, On(Bridge, (31000, 80))), TaskOn("b", Server, null, On("own", (31001, 80))));
        Assert.Equal(("a", "b"), (await scene.Page(31000), await scene.Page(31001)));
        await framework.Reaches("a", TaskState.Running);
        await framework.Reaches("b", TaskState.Running);
        var rules = await Rules();
        const string Damage = "for table in filter nat mangle; do iptables -t $table -F; iptables -t $table -X; done; ip link del mesos0";

        await scene.Agent.Kill9();
        await scene.Shell(Damage);
        await scene.StartAgent();

        // The rules name the containers' addresses, so those have stayed too.
        await Eventually.Holds("all rules are back", async () => await Rules() == rules);
        Assert.Equal(("a", "b"), (await scene.Page(31000), await scene.Page(31001)));

        // A container may also end before its repair.
        await scene.Shell(Damage);
        foreach (var task in new[] { "a", "b" }) framework.Scheduler.Kill(new(task));
        await scene.NothingIsTaken();

        Task<string> Rules() => scene.Shell("iptables-save | grep '^-A' | sort");
    }

    [Fact]
    public async Task A_steady_UDP_sender_reaches_each_owner_of_a_host_port()
    {
        await using var scene = await Start();
        await using var framework = await scene.Subscribe();
        using var sender = new UdpClient(AddressFamily.InterNetwork);
        var port = new IPEndPoint(IPAddress.Parse(scene.Machine.Address), 31000);
        var mapped = On(Bridge) with { PortMappings = [new() { HostPort = 31000, ContainerPort = 31000, Protocol = "udp" }] };
        const string Echo = """
            exec python3 -c "import socket; s = socket.socket(type=socket.SOCK_DGRAM); s.bind(('', 31000))
            while True: s.sendto(b'$MESOS_TASK_ID', s.recvfrom(9)[1])"
            """;

        await Answers(TaskOn("mapped", Echo, null, mapped));
        await Answers(TestFramework.Command("on-host", Echo, "cpus:0.1;mem:32;ports:[31000-31000]"));
        await Answers(TaskOn("mapped-again", Echo, null, mapped));

        async Task Answers(TaskInfo task)
        {
            await framework.Launch(task);
            await Eventually.Holds($"{task.TaskId.Value} answers", () =>
            {
                sender.Send("?"u8, port);
                IPEndPoint? from = null;
                var answer = "";
                while (sender.Available > 0) answer = Encoding.ASCII.GetString(sender.Receive(ref from));
                return answer == task.TaskId.Value;
            });
            framework.Scheduler.Kill(task.TaskId);
            await framework.Reaches(task.TaskId.Value, TaskState.Killed);
        }
    }

    [Fact]
    public async Task A_check_asks_the_address_of_a_macvlan_container_that_the_machine_cannot_reach()
    {
        await using var scene = await Start();
        scene.Define("lan.conf", """
            {'name':'lan','cniVersion':'0.4.0','type':'macvlan','master':'eth0',
             'ipam':{'type':'host-local','subnet':'10.3.0.0/24','dataDir':'LEASES','routes':[{'dst':'0.0.0.0/0'}]}}
            """);
        var marathon = new MarathonClient(scene.Master);
        await Task.WhenAll(Put("http", "80", "HTTP"), Put("tcp", "80", "TCP"), Put("hidden", "127.0.0.1:80", "HTTP"));

        await Task.WhenAll(Becomes("http", "tasksHealthy"), Becomes("tcp", "tasksHealthy"), Becomes("hidden", "tasksUnhealthy"));

        Task Put(string id, string address, string protocol) => marathon.Expect(201, $"PUT apps/{id}", $$"""
            {"cmd":"echo up > index.html; exec busybox httpd -f -p {{address}}","cpus":0.1,"mem":32,
             "networks":[{"mode":"container","name":"lan"}],"container":{"type":"MESOS","portMappings":[{"containerPort":80}]},
             "healthChecks":[{"protocol":"{{protocol}}","intervalSeconds":1,"gracePeriodSeconds":0,"maxConsecutiveFailures":0}]}
            """);

        Task Becomes(string id, string count) => marathon.Until($"apps/{id}", answer => (int?)answer["app"]![count] == 1);
    }
}
