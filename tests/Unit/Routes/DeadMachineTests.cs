using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.RegularExpressions;
using MesosOrleans.Bench.Routes;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Support.Networks;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

public sealed class DeadMachineTests
{
    private const int Http1 = 8001, Http2 = 8002, Tcp = 8003, Udp = 8004;

    private const string Server = """
        const [name] = process.argv.slice(1);
        require('http').createServer((_, answer) => answer.end(name)).listen(9001);
        require('http2').createServer((_, answer) => answer.end(name)).listen(9002);
        const udp = require('dgram').createSocket('udp4', (_, client) => udp.send(name, client.port, client.address));
        udp.bind(9004, () => console.log('listens'));
        """;

    [Fact]
    public async Task With_one_of_two_machines_dead_no_new_request_fails_in_any_protocol_and_DNS_names_only_the_other()
    {
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(2);
        var here = network.Machines[0];
        var there = network.Machines[1];
        await using var local = await StartCopy(here);
        await using var remote = await StartCopy(there);
        await using var router = await BenchRouter.Start(enter: here.Enter);
        var settings = BenchRouter.Settings with { PublishIp = "0.0.0.0", Dns = [$"{here.Address}:53"] };
        settings = settings with { Machine = new("a", here.Address, 1) };
        await router.Client.Send(new([new("@", [], [], [], []), RowOf(network.Machines)], [], null, settings));
        using var http = new HttpClient(new SocketsHttpHandler { PooledConnectionLifetime = TimeSpan.Zero });
        await Eventually.Holds("each protocol reaches both machines", async () => (await Round()).All(names => names.Count == 2));
        await Eventually.Holds("DNS names both machines", async () => (await Resolve()).Length == 2);

        await network.Isolate(there);

        Assert.All(await Round(), names => Assert.Equal([here.Address], names));
        await Eventually.Holds("DNS leaves the dead machine out", async () => await Resolve() is [var only] && only == here.Address);
        Assert.Equal([here.Address, here.Address], [await AskUdp(here.Address), await AskUdp(here.Address)]);
        await network.Rejoin(there);
        await Eventually.Holds("the machine is used again", async () => (await Round()).All(names => names.Count == 2));

        Task<HashSet<string>[]> Round() => Task.WhenAll(((int[])[Http1, Http2, Tcp]).Select(async port =>
            (await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => http.GetStringAsync($"http://{here.Address}:{port}/")))).ToHashSet()));

        async Task<string[]> Resolve()
        {
            await using var dig = TestProgram.StartCommand(["dig", "+short", "+timeout=60", $"@{here.Address}", "web.services.mesos"]);
            await dig.Exit();
            return dig.Printed.Split('\n');
        }
    }

    [Fact]
    public async Task A_client_that_has_stopped_reading_loses_its_place_when_the_copys_machine_dies()
    {
        const string Endless = """
            const part = Buffer.alloc(1 << 20);
            require('http').createServer((_, answer) => {
              const pour = () => answer.write(part);
              answer.on('drain', pour);
              pour();
            }).listen(9001, () => console.log('listens'));
            """;
        Assert.SkipUnless(TestNetwork.IsPossible, "network namespaces need root");
        await using var network = await TestNetwork.Start(2);
        var here = network.Machines[0];
        var there = network.Machines[1];
        await using var copy = TestProgram.StartCommand([.. there.Enter, "node", "-e", Endless]);
        await copy.Says("listens");
        await using var router = await BenchRouter.Start(enter: here.Enter);
        var settings = BenchRouter.Settings with { PublishIp = "0.0.0.0" };
        await router.Client.Send(new([RowOf([there])], [], null, settings));
        using var http = new HttpClient();
        using var unread = await http.GetAsync($"http://{here.Address}:{Http1}/", HttpCompletionOption.ResponseHeadersRead);
        await Eventually.Holds("the buffers on the way are full", async () =>
        {
            await using var sockets = TestProgram.StartCommand([.. there.Enter, "ss", "-tni", "sport = :9001"]);
            await sockets.Exit();
            return Regex.IsMatch(sockets.Printed, "backoff:[2-9]");
        });

        await network.Isolate(there);

        await Eventually.Holds("the request has ended with its cause", async () =>
        {
            var traffic = (await router.Client.Send(new([], [], null, settings))).Traffic.Single();
            return traffic.Open == 0 && traffic.Failures!.ContainsKey("machine_silent");
        });
    }

    [Fact]
    public async Task A_silent_forwarder_is_skipped_and_then_no_longer_asked_first()
    {
        using var silent = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        using var alive = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        IPEndPoint[] servers = [(IPEndPoint)silent.Client.LocalEndPoint!, (IPEndPoint)alive.Client.LocalEndPoint!];
        var forwarders = new Router.Names.DnsForwarders(servers);
        _ = Task.Run(async () =>
        {
            while (await alive.ReceiveAsync() is var query)
            {
                // It is a response, and recursion is available.
                query.Buffer.AsSpan(2, 2).Fill(0x80);
                await alive.SendAsync(query.Buffer, query.RemoteEndPoint);
            }
        });

        Assert.NotNull(await forwarders.Ask(new byte[20], isTcp: false));

        await Eventually.Holds("a query has not gone to the silent server", async () =>
        {
            while (silent.Available > 0) await silent.ReceiveAsync();
            return await forwarders.Ask(new byte[20], isTcp: false) is not null && silent.Available == 0;
        });
    }

    private static async Task<TestProgram> StartCopy(TestMachine machine)
    {
        var copy = TestProgram.StartCommand([.. machine.Enter, "node", "-e", Server, machine.Address]);
        await copy.Says("listens");
        return copy;
    }

    private static async Task<string> AskUdp(string address)
    {
        using var client = new UdpClient(address, Udp);
        await client.SendAsync(new byte[1]);
        return Encoding.ASCII.GetString((await client.ReceiveAsync().WaitAsync(TimeSpan.FromMinutes(1))).Buffer);
    }

    private static RouteEntry RowOf(IEnumerable<TestMachine> machines)
    {
        TaskPort[] ports = [new("one", "tcp", 9001, true), new("two", "tcp", 9002, true), new("", "udp", 9004, true)];
        PublishedRoute[] routes =
        [
            new(Http1, RouteProtocol.Http, "", "/", "one"), new(Http2, RouteProtocol.Http2, "", "/", "two"),
            new(Tcp, RouteProtocol.Tcp, "", "/", "one"), new(Udp, RouteProtocol.Udp, "", "/", ""),
        ];
        var copies = machines.Select(one => new TaskEndpoint("", "", one.Address, one.Address, one.Address, null, 0, ports));
        return new("/web", [.. copies], [], routes, []);
    }
}
