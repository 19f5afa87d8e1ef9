using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Routes;

public sealed class ContainerRoutingTests
{
    private const string Server = """
        id: shop/db
        cmd: echo main > index.html; mkdir a; echo admin > a/index.html; busybox httpd -p $PORT1 -h a; exec busybox httpd -f -p $PORT0
        portDefinitions: [{name: main}, {name: admin-api}]
        """;

    private const string Client = """
        id: client
        uses: [shop/db]
        cmd: |
          test "$(busybox wget -qO- $SHOP_DB_HOST:$SHOP_DB_PORT $SHOP_DB_HOST:$SHOP_DB_PORT_ADMIN_API | busybox xargs)" = "main admin" &&
          busybox nslookup -type=a 0.db.shop.marathon.mesos

        """;

    [Theory]
    [InlineData("type: DOCKER, docker: {image: 'mesos-test/busybox:1', network: BRIDGE}")]
    [InlineData("type: MESOS, docker: {image: 'ROOT'}")]
    public async Task A_container_reaches_the_ports_that_it_uses_and_resolves_names(string container)
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(1);
        var machine = network.Machines[0];
        await using var engine = container.Contains("DOCKER", StringComparison.Ordinal) ? new DockerEngine { On = machine } : null;
        await (engine?.InitializeAsync() ?? default);
        await using var mesos = new Operator();
        RootFilesystem.Make($"{mesos.Folder}/root");
        var token = (await mesos.Run($"init --ip={machine.Address} --work_dir=silo")).Split('=')[^1];
        await mesos.Start("silo --work_dir=silo", machine);
        var backend = engine is null ? "--image_providers=docker --docker_store_dir=store"
            : $"--containerizers=docker,mesos --docker_socket={engine.Socket}";
        await mesos.Start(
            $"agent --join={token} --work_dir=agent {backend} --dns=127.0.0.153,{machine.Address} "
            + "--dns_forwarders=127.0.0.1:9 --container_dns", machine);

        var client = $"{Client}container: {{{container.Replace("ROOT", $"file://{mesos.Folder}/root", StringComparison.Ordinal)}}}";
        await mesos.Refused("uses /shop/db, but there is no such service", "job run -", input: client);
        await mesos.Run("service run -", input: Server);
        await mesos.Run("job run -", input: client);

        await using var other = mesos.Begin("execute --name=clock --command='sleep 1000'", "admin");
        await Eventually.Holds("another framework's task has a name", async () => await Dig("+short clock.clock.mesos") == machine.Address);
        Assert.Matches("REFUSED", await Dig("example.com"));
        Assert.Matches("SERVFAIL", await Dig("example.com", machine));

        async Task<string> Dig(string query, TestMachine? from = null)
        {
            await using var dig =
                TestProgram.StartCommand([.. from?.Enter ?? [], "dig", "+timeout=60", $"@{machine.Address}", .. query.Split(' ')]);
            await dig.Exit();
            return dig.Printed;
        }
    }
}
