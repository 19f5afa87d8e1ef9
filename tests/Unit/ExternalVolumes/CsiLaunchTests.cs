using System.Text;
using MesosOrleans.AgentHost.Volumes.Csi;
using MesosOrleans.Authorization;
using MesosOrleans.ExternalVolumes;
using MesosOrleans.Protocol;
using MesosOrleans.Wire;
using Xunit;

namespace MesosOrleans.Tests.Unit.ExternalVolumes;

public sealed class CsiLaunchTests
{
    private const string Sound = """
        {'container_path':'data','mode':'RW','source':{'type':'CSI_VOLUME','csi_volume':{'plugin_name':'nfs','static_provisioning':{
            'volume_id':'a/b','volume_capability':{'mount':{},'access_mode':{'mode':'SINGLE_NODE_WRITER'}}}}}}
        """;

    private const string Node = "{'csi_service':'NODE_SERVICE','endpoint':'unix:///run/csi.sock'}";

    [Theory]
    [InlineData("'static_provisioning'", "'other'", "creating volumes is not supported")]
    [InlineData("'nfs'", "'nfs/a'", "wrong plugin_name")]
    [InlineData("'a/b'", "''", "wrong volume_id")]
    [InlineData("'mount'", "'block'", "block access")]
    [InlineData("SINGLE_NODE_WRITER", "UNKNOWN", "needs an access_mode")]
    [InlineData("SINGLE_NODE_WRITER", "MULTI_NODE_READER_ONLY", "give it the mode RO")]
    [InlineData("'volume_id'", "'node_stage_secrets':{'k':{'type':'VALUE','value':{'data':'eA=='}}},'volume_id'", "secret 'k'")]
    [InlineData("'type':'CSI_VOLUME',", "", "source type CSI_VOLUME")]
    [InlineData("'mode':'RW'", "'mode':'RW','host_path':'/a'", "beside another source")]
    [InlineData(Sound, Sound + "," + Sound, "mount it once")]
    public void The_masters_refuse_a_volume_that_no_agent_could_mount(string part, string replacement, string cause) =>
        Assert.Contains(cause, ContainerSupport.ValidateSecrets(ContainerOf(Sound.Replace(part, replacement, StringComparison.Ordinal))));

    [Theory]
    [InlineData("'mount':{}", "csi:nfs/a/b", true)]
    [InlineData("'mount':{'fs_type':'xfs'}", "csi:nfs/a/b", true)]
    [InlineData("'mount':{'mount_flags':['suid']}", "csi:nfs", true)]
    [InlineData("'mount':{'mount_flags':['suid']}", "csi:nfs/a/b", false)]
    [InlineData("'mount':{'fs_type':'fuse'}", "csi:nfs/a/b", false)]
    [InlineData("'mount':{}", "csi:nfs/a", false)]
    [InlineData("'mount':{}", "csi:nf", false)]
    [InlineData("'mount':{}", "unlisted", false)]
    public void A_role_needs_the_volume_or_for_options_the_whole_plugin(string mount, string privilege, bool isAllowed)
    {
        var container = ContainerOf(Sound.Replace("'mount':{}", mount, StringComparison.Ordinal));
        var grants = new RoleGrants([new("shop", [privilege])], [], HasMembers: false);
        var request = ProcessRequests.Owned(ProcessKind.Task, "daemon", "shop/db").With(CommandInfo.None, container, default);
        var ofOthers = request with { Role = "ads" };

        Assert.Equal(isAllowed, LaunchGate.Validate(request, grants.GrantedTo(request)) is null);
        Assert.Contains("not granted to role 'ads'", LaunchGate.Validate(ofOthers, [.. grants.GrantedTo(ofOthers), .. Privileges.Names]));
    }

    [Theory]
    [InlineData("csi:", "The plugin in")]
    [InlineData("csi:nfs/", "The volume in")]
    [InlineData("csi:nfs/shop-*", "is a pattern")]
    [InlineData("csi", "csi:PLUGIN/VOLUME")]
    public void A_wrong_grant_is_refused(string privilege, string cause) =>
        Assert.Contains(cause, new PrivilegeGrant("shop", ["link", privilege]).Validate());

    [Fact]
    public void A_container_that_the_masters_have_not_seen_gets_no_volume_even_as_root()
    {
        var parent = ProcessRequests.Owned(ProcessKind.Executor, "root");
        var child = ProcessRequests.Owned(ProcessKind.NestedContainer, "root").With(CommandInfo.None, ContainerOf(Sound), default);

        Assert.Contains("cannot have a csi_volume", LaunchGate.Validate(child with { Parent = parent }, []));
    }

    [Fact]
    public void Only_an_agent_that_reports_the_plugin_gets_the_task()
    {
        var task = new TaskInfo { Name = "t", TaskId = new("t"), SlaveId = new("s"), Resources = default, Container = ContainerOf(Sound) };
        var agent = new SlaveInfo { Hostname = "m1" };
        var allowance = new AgentAllowance([], HasForeignContainerizer: false) { CsiPlugins = ["nfs"] };
        var ofExecutor = task with { Executor = new() { ExecutorId = new("e") } };

        Assert.Null(CsiLaunches.Validate(task, agent, allowance));
        Assert.Contains("m1 has no CSI plugin 'nfs'", CsiLaunches.Validate(task, agent, allowance: null));
        Assert.Contains("shares its executor's container", CsiLaunches.Validate(ofExecutor, agent, allowance));
    }

    [Theory]
    [InlineData("{'type':'nfs','containers':[]}", "'containers' is not supported")]
    [InlineData("{'type':'nfs','endpoint':'/a'}", "'endpoint' is not a known field")]
    [InlineData("{'type':'nfs'}", "needs an entry for NODE_SERVICE")]
    [InlineData("{'type':7}", "'type' must be a string")]
    [InlineData("{'endpoints':[" + Node + "]}", "'type' must have")]
    [InlineData("{'type':'nfs','endpoints':[" + Node + "," + Node + "]}", "NODE_SERVICE twice")]
    [InlineData("{'type':'nfs','endpoints':[{'csi_service':'NODE_SERVICE','endpoint':'tcp://a:1'}]}", "'endpoint' is 'tcp://a:1'")]
    [InlineData("{'type':'nfs','target_path_root':'a'}", "must be a full path")]
    [InlineData("type: nfs", "not JSON")]
    public void A_wrong_file_of_a_plugin_is_refused_by_its_field(string json, string cause) =>
        Assert.Contains(cause, Assert.Throws<FormatException>(() => CsiPluginConfig.Parse(json.Replace('\'', '"'))).Message);

    [Fact]
    public void A_file_of_Mesos_is_read()
    {
        var json = "{'type':'nfs','name':'default','target_path_root':'/mnt/csi','target_path_exists':true,'endpoints':[" + Node + "]}";

        var plugin = CsiPluginConfig.Parse(json.Replace('\'', '"'));

        Assert.Equal(new CsiPluginConfig("nfs", "/run/csi.sock") { TargetRoot = "/mnt/csi", NeedsTarget = true }, plugin);
    }

    private static ContainerInfo ContainerOf(string volumes) => ContainerInfoCodec.Instance.FromJson(
        Encoding.UTF8.GetBytes($"{{'type':'MESOS','volumes':[{volumes}]}}".Replace('\'', '"')), Dialect.V1);
}
