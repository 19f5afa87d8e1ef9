using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Networks;

/// <summary>Marathon's apps on <c>mesos-bridge</c>, with no configuration file and no Docker.</summary>
public sealed class BridgedServiceTests
{
    // The page appears only if the service that the app uses answers, and the router resolves its name.
    private const string Client = "cd $MESOS_SANDBOX && busybox nslookup -type=a db.marathon.mesos && "
        + "busybox wget -O index.html $DB_HOST:$DB_PORT && exec busybox httpd -f -p 80";

    [Fact]
    public async Task Checks_exec_names_uses_and_publish_work_for_plain_tasks_and_both_types_of_image()
    {
        await using var scene = await NetworkScene.Start("--dns=127.0.0.153", "--container_dns");
        var marathon = new MarathonClient(scene.Master);
        await Deploy("db", "echo rows > index.html; exec busybox httpd -f -p 80", "", "{'protocol':'MESOS_HTTP'", "'user':'nobody'");
        await Task.WhenAll(
            Deploy("plain", Client, "", "{'protocol':'COMMAND','command':{'value':'busybox wget -O- 127.0.0.1:80'}", Publish(8001)),
            Deploy("image", Client, $"'type':'MESOS','docker':{{'image':'{scene.Image}'}},", "{'protocol':'MESOS_TCP'", Publish(8002)),
            Deploy("docker", Client, $"'type':'DOCKER','docker':{{'image':'{scene.Image}'}},", "{'protocol':'HTTP'", Publish(8003)));

        foreach (var (app, port) in new[] { ("plain", 8001), ("image", 8002), ("docker", 8003) })
        {
            Assert.Equal("rows", await scene.Page(port));
            var address = (string)(await marathon.Get($"apps/{app}/tasks"))["tasks"]![0]!["ipAddresses"]![0]!["ipAddress"]!;
            Assert.StartsWith("172.30.240.", address, StringComparison.Ordinal);
            var exec = await Mesos.Run(
                "exec", $"--master={scene.Master}", app, "--", "sh", "-c", "busybox hostname -i; busybox ip -o -4 a");
            Assert.Matches($@"^{address}\n.*127\.0\.0\.1/8.*\n.*{address}/20.*$", exec.Printed);
            await using var forward = TestProgram.Start("Cli", "port-forward", $"--master={scene.Master}", app, "0");
            using var http = new HttpClient();
            Assert.Equal("rows\n", await http.GetStringAsync(new Uri($"http://{(await forward.Says("leads to")).Split(' ')[0]}/")));
        }

        // The agent's own rules serve all containers, so there is one of each.
        Assert.Equal("4", await scene.Shell("iptables-save | grep -cE 'mesos0|127.0.0.0/8'"));

        static string Publish(int port) => $"'uses':['/db'],'publish':[{{'port':{port}}}]";

        Task Deploy(string id, string command, string container, string check, string rest) => marathon.Deploy($"PUT apps/{id}", $$"""
            {"cmd":"{{command}}","cpus":0.1,"mem":32,"networks":[{"mode":"container/bridge"}],{{rest}},
             "container":{ {{container}} "portMappings":[{"containerPort":80}]},"healthChecks":[{{check}},
             "intervalSeconds":1,"delaySeconds":0}]}
            """.Replace('\'', '"'), 201);
    }
}
