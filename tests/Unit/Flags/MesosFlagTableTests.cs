using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Flags;
using Xunit;
using static MesosOrleans.Tests.Unit.Flags.ProtectionSettingsTests;

namespace MesosOrleans.Tests.Unit.Flags;

public sealed class MesosFlagTableTests
{
    [Theory, InlineData("silo", 78), InlineData("agent", 150)]
    public void Every_flag_and_variable_of_Mesos_is_defined_warned_about_or_refused(string program, int count)
    {
        var set = Parse(program, "--quiet").Set;
        var rows = MesosFlagTable.Rows.Where(row => row.Programs.HasFlag(set.Programs)).ToList();
        Assert.Equal((count, count), (rows.Count, rows.DistinctBy(row => row.Name).Count()));
        foreach (var row in rows.Where(row => !set.TryGet(row.Name, out _)))
        {
            Assert.False(row.Support == FlagSupport.Honoured, $"--{row.Name} is not defined");
            foreach (var name in new[] { $"--{row.Name}", $"MESOS_{(row.OldName ?? row.Name).ToUpperInvariant()}" })
            {
                var message = row.Support == FlagSupport.Accepted
                    ? Assert.Single(Parse(program, $"{name}=hidden").Warnings)
                    : Assert.Throws<FlagException>(() => Parse(program, $"{name}=hidden")).Message;
                Assert.Contains(name, message, StringComparison.Ordinal);
                Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
                Assert.All(row.Harmless, value => Assert.Single(Parse(program, $"{name}={value}").Warnings));
            }
        }
    }

    [Theory]
    [InlineData("silo", "--agent_ping_timeout=7secs", "slave_ping_timeout", "7secs")]
    [InlineData("silo", "MESOS_MAX_AGENT_PING_TIMEOUTS=9 MESOS_MAX_SLAVE_PING_TIMEOUTS=9", "max_slave_ping_timeouts", "9")]
    [InlineData("local", "MESOS_AGENT_REREGISTER_TIMEOUT=20mins", "slave_reregister_timeout", "20mins")]
    [InlineData("agent", "--agent_subsystems=cpu MESOS_SLAVE_SUBSYSTEMS=memory", "slave_subsystems", "cpu")]
    public void An_agent_name_sets_the_slave_flag(string program, string settings, string flag, string value) =>
        Assert.Equal(value, Parse(program, settings).Shown[flag]);

    [Theory]
    [InlineData("agent", "--no-network_cni_metrics", "--network_cni_metrics has no effect")]
    [InlineData("agent", "MESOS_ENFORCE_CONTAINER_PORTS=1 --no-enforce_container_ports", "--enforce_container_ports has no effect")]
    [InlineData("agent", "--isolation=docker/runtime", "docker/runtime in --isolation")]
    [InlineData("agent", "--containerizers=mesos --docker_stop_timeout=9secs", "--docker_stop_timeout has no effect")]
    [InlineData("agent", "--containerizers=mesos --docker_store_dir=/s", "--docker_store_dir has no effect")]
    [InlineData("agent", "--containerizers=docker,mesos --image_providers=DOCKER", "--image_providers has no effect")]
    public void A_setting_without_effect_gets_one_line(string program, string settings, string line) =>
        Assert.StartsWith(line, Assert.Single(Parse(program, settings).Warnings), StringComparison.Ordinal);

    [Theory]
    [InlineData("--modules_dir=m MESOS_HOOKS=h --isolation=linux/nnp", "^--modules_dir .*\nthe variable MESOS_HOOKS .*\nlinux/nnp in")]
    [InlineData("MESOS_ENFORCE_CONTAINER_PORTS=", "is not supported")]
    [InlineData("MESOS_AGENT_SUBSYSTEMS=cpu MESOS_SLAVE_SUBSYSTEMS=memory", "both set --slave_subsystems")]
    [InlineData("--webui_dir=/w", "unknown flag --webui_dir")]
    [InlineData("--advertise_ip=0.0.0.0", "one host's address")]
    [InlineData("--executor_environment_variables={\"A\":1}", "the value of A must be a string")]
    [InlineData("--executor_environment_variables={\"A=\":\"\"}", "name must not")]
    [InlineData("--executor_environment_variables=[]", "expected a JSON object")]
    [InlineData("--image_providers=appc", "'appc'")]
    [InlineData("--docker_registry=/images", "'/images'")]
    [InlineData("--max_task_limits=disk:1", "'disk:1'")]
    [InlineData("--max_task_rlimits=files:1", "'files' is not an rlimit")]
    public void The_agent_names_all_that_it_refuses(string settings, string pattern) =>
        Assert.Matches(pattern, Assert.Throws<FlagException>(() => Parse("agent", settings)).Message);

    [Fact]
    public void Later_isolator_names_select_ours() => Assert.Equal(
        ["posix/disk", "cgroups/cpu", "cgroups/mem", "filesystem/shared"],
        IsolatorSet.NamesOf(["filesystem/posix", "disk/du", "cgroups/all", "filesystem/linux", "volume/sandbox_path", "docker/runtime"]));

    [Fact]
    public void Only_a_variable_that_no_program_knows_gets_a_warning()
    {
        string[] names = ["MESOS_PROT", "MESOS_SANDBOX", "MESOS_MASTER", "MESOS_LAUNCHER_DIR", "LIBPROCESS_PORT", "PATH"];
        using var output = new StringWriter();

        Assert.True(ProgramFlags.Read(
            SiloFlags.Set, ["--work_dir=/w"], names.ToDictionary(name => name, string? (_) => "1"), [], output, output, out _, out _));

        Assert.Equal("mesos silo: the variable MESOS_PROT is unknown and has no effect; did you mean MESOS_PORT?\n", output.ToString());
    }
}
