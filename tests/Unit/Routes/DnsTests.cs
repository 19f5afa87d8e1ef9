using MesosOrleans.Bench.Routes;
using MesosOrleans.Router.Names;
using MesosOrleans.Routing;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Unit.Routes;

public sealed class DnsTests
{
    private static readonly RouteEntry Cluster = new("@", [], [], [], [new("leader", "10.0.0.1", "_leader._tcp", 5050)]);

    [Fact]
    public async Task Dig_and_glibc_get_all_of_200_copies_and_nothing_of_other_domains()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "glibc asks only port 53");
        var server = $"127.53.{Random.Shared.Next(256)}.{Random.Shared.Next(1, 255)}";
        await using var router = await BenchRouter.Start();
        await router.Client.Send(new([], [], null, BenchRouter.Settings with { Dns = [$"{server}:53"] }));
        Assert.Matches("SERVFAIL", await Dig("leader.mesos"));
        var copies = Enumerable.Range(0, 200).Select(i => Copy($"10.1.0.{i}", i)).ToArray();
        await router.Client.Send(new([Cluster, new("/shop/web", copies, [], [], [])], []));

        var expected = copies.Select(copy => copy.AgentIp).Order();
        Assert.Equal(expected, (await Dig("+short WEB.shop.marathon.mesos")).Split('\n').Order());
        Assert.Matches("flags: qr aa tc", await Dig("+noedns +ignore web.shop.services.mesos"));
        Assert.Matches("ANSWER: 200, AUTHORITY: 0, ADDITIONAL: 201", await Dig("_http._web-shop._tcp.services.mesos SRV"));
        Assert.Equal("10.1.0.7", await Dig("+short 7.web.shop.services.mesos"));
        Assert.Equal("0 1 5050 leader.mesos.", await Dig("+short +tcp _leader._tcp.mesos SRV"));
        foreach (var empty in (string[])["web.shop.services.mesos AAAA", "shop.services.mesos"])
            Assert.Matches("(?s)NOERROR.*ANSWER: 0, AUTHORITY: 1", await Dig(empty));
        Assert.Matches("NXDOMAIN", await Dig("none.services.mesos"));
        Assert.Matches("REFUSED", await Dig("example.com"));
        Assert.Matches("BADVERS", await Dig("+edns=1 +noednsnegotiation leader.mesos"));

        using var folder = new TemporaryFolder();
        var found = await Run($"unshare --mount sh -c 'mount --bind {folder.File("resolv", $"nameserver {server}\n")} /etc/resolv.conf "
            + "&& getent hosts web.shop.services.mesos'");
        Assert.Equal(expected, found.Split('\n').Select(line => line.Split(' ')[0]).Order());

        Task<string> Dig(string query) => Run($"dig +timeout=60 @{server} {query}");
    }

    [Fact]
    public void A_task_has_the_names_of_Mesos_DNS_and_a_host_port_points_to_its_agent()
    {
        var task = Copy("10.0.0.2", null) with { Framework = "My_Kafka.eu", Name = "Broker_1!", TaskId = "abc", ContainerIp = "fd00::3" };
        var zone = new DnsZone();
        zone.Set("@a", new("@a", [task, task with { Name = new('x', 99) }], [], [], []));

        Assert.Equal("fd00::3", $"{Assert.Single(zone.Find("broker-1.my-kafka.eu.mesos")!).Address}");
        var target = Assert.Single(zone.Find("_broker-1._tcp.my-kafka.eu.mesos")!).Target!;
        Assert.Equal("broker-1-igcuh-s3.my-kafka.eu.slave.mesos", target);
        Assert.Equal("10.0.0.2", $"{Assert.Single(zone.Find(target)!).Address}");
        Assert.NotNull(zone.Find($"{new string('x', 54)}-igcuh-s3.my-kafka.eu.mesos"));
        zone.Set("@a", null);
        Assert.Null(zone.Find("eu.mesos"));
    }

    [Theory, InlineData(0), InlineData(1)]
    public void Neither_a_framework_nor_a_dotted_ID_can_take_the_name_of_a_service(int copies)
    {
        var zone = new DnsZone();
        var stranger = Copy("10.6.6.6", null) with { Framework = "shop.marathon", Name = "db" };
        zone.Set("@a", new("@a", [stranger], [], [], []));
        zone.Set("/db.shop", new("/db.shop", [stranger with { Index = 0, TaskId = "other" }], [], [], []));
        zone.Set("/shop/db", new("/shop/db", [.. Enumerable.Repeat(Copy("10.0.0.2", 0), copies)], [], [], []));

        foreach (var name in (string[])["db.shop.marathon.mesos", "db.shop.marathon.slave.mesos", "0.db.shop.marathon.mesos"])
            Assert.Equal(copies == 0 ? "" : "10.0.0.2", string.Concat(zone.Find(name)!.Select(record => record.Address)));
        foreach (var name in (string[])["_db.shop._tcp.services.mesos", "_http._db.shop._tcp.services.mesos"])
            Assert.Equal(copies, zone.Find(name)!.Count(record => record.Target is not null));
    }

    private static TaskEndpoint Copy(string ip, int? index) =>
        new("", "", $"t{index}", "x-S3", ip, null, index, [new("http", "tcp", 31000, true)]);

    private static async Task<string> Run(string line)
    {
        await using var shell = TestProgram.StartCommand(["sh", "-c", line]);
        Assert.True(await shell.Exit() == 0, shell.Output);
        return shell.Printed;
    }
}
