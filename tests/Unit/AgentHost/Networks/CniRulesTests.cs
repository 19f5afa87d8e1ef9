using System.Net;
using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.AgentHost.Networks;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using MesosOrleans.Tests.Unit.Metrics;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Networks;

public sealed class CniRulesTests
{
    private static readonly NetworkInfo Mapped = new() { Name = "n", PortMappings = [new() { HostPort = 31000, ContainerPort = 80 }] };

    [Theory]
    [InlineData("{'ip4':{'ip':'10.1.2.3/20','gateway':'10.1.0.1'},'ip6':{'ip':'fd00::2/64'}}",
        "10.1.2.3 in 10.1.0.0/20, fd00::2 in fd00::/64")]
    [InlineData("{'ips':[{'address':'10.1.2.3/32'},{'address':'fd00::2/64'}]}", "10.1.2.3 in 10.1.2.3/32, fd00::2 in fd00::/64")]
    [InlineData("{'interfaces':[{'name':'host'},{'sandbox':'/n'}],"
        + "'ips':[{'address':'10.0.0.1/8','interface':0},{'address':'10.0.0.2/8','interface':1}]}", "10.0.0.2 in 10.0.0.0/8")]
    [InlineData("{}", "")]
    public void Both_result_formats_give_addresses_without_their_prefix_length(string result, string expected) => Assert.Equal(
        expected, string.Join(", ", CniResult.Addresses(Json(result)).Select(one => $"{one.ToStatus().IpAddress} in {one.Subnet}")));

    [Theory]
    [InlineData("10.1.0.2", true)]
    [InlineData("10.2.0.2", false)]
    [InlineData("fd00::2", false)]
    public void A_check_comes_from_the_machine_only_for_an_address_whose_gateway_it_is(string address, bool isFromMachine)
    {
        var table = $"""
            Iface Destination Gateway Flags RefCnt Use Metric Mask
            eth0 00000000 {Hex("10.1.0.1")} 0003 0 0 0 00000000
            eth0 {Hex("10.1.0.0")} 00000000 0001 0 0 0 {Hex("255.255.255.0")}
            eth1 {Hex("10.2.0.0")} 00000000 0001 0 0 0 {Hex("255.255.255.0")}
            """.Replace(' ', '\t');
        HashSet<IPAddress> machine = [IPAddress.Parse("10.1.0.1"), IPAddress.Parse("10.2.0.9")];

        Assert.Equal(isFromMachine, ContainerRouteTable.LeadsThrough(table, IPAddress.Parse(address), machine));

        static string Hex(string text) => $"{BitConverter.ToUInt32(IPAddress.Parse(text).GetAddressBytes()):X8}";
    }

    [Fact]
    public void Only_a_plugin_that_declares_the_capability_gets_the_port_mappings()
    {
        var inputs = CniNetwork.Parse(Json("""
            {'name':'n','cniVersion':'1.0.0','plugins':[{'type':'a','args':{'cni':1}},{'type':'b','capabilities':{'portMappings':true}}]}
            """)).InputsFor(Mapped);

        Assert.All(inputs, input => Assert.Equal("n 1.0.0 ", $"{input["name"]} {input["cniVersion"]} {input["capabilities"]}"));
        Assert.Equal((null, 1), (inputs[0]["runtimeConfig"], (int)inputs[0]["args"]!["cni"]!));
        Assert.Equal(
            """{"portMappings":[{"hostPort":31000,"containerPort":80,"protocol":"tcp"}]}""", inputs[1]["runtimeConfig"]!.ToJsonString());
    }

    [Fact]
    public void A_mapping_that_no_plugin_would_make_is_refused() => Assert.Contains(
        "add the plugin portmap",
        Assert.Throws<ContainerizerException>(() => CniNetwork.Parse(Json("{'name':'n','type':'bridge'}")).InputsFor(Mapped)).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_file_that_is_broken_lacks_its_plugin_or_repeats_a_name_is_skipped()
    {
        using var folder = new TemporaryFolder();
        folder.File("0", "{");
        folder.File("1", """{"name":"n","type":"absent"}""");
        folder.File("2", """{"name":"n","type":"sh"}""");
        folder.File("3", """{"name":"n","type":"cat"}""");
        var store = new CniConfigStore(Flags($"--network_cni_config_dir={folder.Path}", "--network_cni_plugins_dir=/bin"));

        Assert.Equal("sh", CniNetwork.TypeOf(store.Find("n")!.Plugins[0]));
        Assert.Null(store.Find("mesos-bridge"));
        Assert.Matches(
            "no network 'm', only mesos-bridge, n;.*0 was skipped.*1 was skipped: the CNI plugin 'absent'",
            Assert.Throws<ContainerizerException>(() => store.Find("m")).Message);
    }

    [Fact]
    public void A_container_gets_no_name_server_on_the_loopback_of_the_host()
    {
        string[] stub = ["nameserver 127.0.0.53", "search a"];
        Assert.Equal(["nameserver 10.0.0.2"], NameFiles.Reachable([stub, ["nameserver ::1", "nameserver 10.0.0.2"]]));
        Assert.Equal(["search a"], NameFiles.Reachable([stub]));
    }

    [Fact]
    public async Task A_host_port_that_is_still_mapped_is_waited_for_and_never_mapped_twice()
    {
        var (time, cancel) = (new FakeTimeProvider(), TestContext.Current.CancellationToken);
        var claims = new HostPortClaims(time);
        claims.Restore(new("a"), [Mapped]);
        var second = claims.Claim(new("b"), [Mapped], TimeSpan.FromSeconds(5), cancel);
        Assert.False(second.IsCompleted);
        claims.Release(new("a"));
        await second;

        var third = claims.Claim(new("c"), [Mapped], TimeSpan.FromSeconds(5), cancel);
        time.Advance(TimeSpan.FromSeconds(5));
        Assert.StartsWith(
            "host port 31000 is still mapped to container b", (await Assert.ThrowsAsync<ContainerizerException>(() => third)).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_task_on_the_hosts_network_does_not_start_while_its_port_leads_to_another_container()
    {
        var time = new FakeTimeProvider();
        var claims = new HostPortClaims(time);
        var ports = MesosOrleans.Values.Resources.Parse("ports:[31000-31005]").RangesOf("ports");
        claims.Restore(new("a"), [Mapped]);

        var impatient = claims.AwaitUnmapped(ports, TimeSpan.FromSeconds(5), TestContext.Current.CancellationToken);
        var patient = claims.AwaitUnmapped(ports, TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromSeconds(5));

        await Assert.ThrowsAsync<ContainerizerException>(() => impatient);
        Assert.False(patient.IsCompleted);
        claims.Release(new("a"));
        await patient;
    }

    [Fact]
    public async Task With_the_Docker_engine_a_nested_image_is_refused_instead_of_leaving_the_network_of_its_parent()
    {
        var (flags, table) = (Flags("--containerizers=docker,mesos"), new NetworkTable());
        table.Add(new("parent"), new("parent"), new("/n", "pod", [Mapped], null, HasOwnResolver: false));
        using var networks = new NetworkAttachment(
            flags, ContainerizerPlan.Of(flags), null!, null!, table, null!, null!, new(Meters.Factory()), TimeProvider.System, null!);
        var nested = new ContainerSpec
        {
            Id = new("child"),
            Parent = new ContainerId("parent"),
            FrameworkId = new("f"),
            ExecutorId = new("e"),
            Command = "true",
            Directory = "/sandbox",
            Environment = new Dictionary<string, string>(),
            Resources = MesosOrleans.Values.Resources.Empty,
            CommandContainer = new() { Image = "docker:///busybox" },
        };

        Assert.True(networks.Concerns(nested));
        var refusal = await Assert.ThrowsAsync<ContainerizerException>(() => networks.Attach(nested, CancellationToken.None));
        Assert.StartsWith("Docker's engine cannot put a nested container", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--network_bridge_subnet=fd00::/64", "it is not IPv4")]
    [InlineData("--default_container_dns={'mesos':[{'network_mode':'HOST','dns':{'nameservers':['10.0.0.1']}}]}", "has the mode 'HOST'")]
    [InlineData("--default_container_dns={'mesos':[{'network_mode':'CNI','dns':{'nameservers':['a']}}]}", "must list IP addresses")]
    [InlineData("--default_container_dns={'mesos':[{}]}", "needs network_mode")]
    [InlineData("--containerizers=docker --default_container_dns={'docker':[{'network_mode':'BRIDGE','dns':{'nameservers':['10.0.0.1']}}]}",
        "set the resolver in the engine")]
    public void A_bad_flag_is_refused_with_its_reason(string line, string reason) => Assert.Contains(
        reason, Assert.Throws<FlagException>(() => Flags(line.Replace('\'', '"').Split(' '))).Message, StringComparison.Ordinal);

    private static FlagValues Flags(params string[] words) => AgentFlags.Set.Parse(["--master=h:1", .. words]);

    private static JsonNode Json(string text) => JsonNode.Parse(text.Replace('\'', '"'))!;
}
