using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Hosting;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Unit.AgentHost.Executors;
using Xunit;

namespace MesosOrleans.Tests.Unit.AgentHost.Tasks;

public sealed class TaskEnvironmentTests
{
    private const string Sandbox = "/w/slaves/S-0/frameworks/F-0000/executors/t1/runs/c1";

    [Fact]
    public void A_task_finds_the_variables_of_mesos()
    {
        var variables = Of([], checkpoint: true);

        Assert.Equal(
            new Dictionary<string, string>
            {
                ["LIBPROCESS_IP"] = "127.0.0.1",
                ["LIBPROCESS_PORT"] = "0",
                ["MESOS_AGENT_ENDPOINT"] = "127.0.0.1:5051",
                ["MESOS_ALLOCATION_ROLE"] = "*",
                ["MESOS_CHECKPOINT"] = "1",
                ["MESOS_DIRECTORY"] = Sandbox,
                ["MESOS_EXECUTOR_ID"] = "t1",
                ["MESOS_FRAMEWORK_ID"] = "F-0000",
                ["MESOS_SANDBOX"] = Sandbox,
                ["MESOS_SLAVE_ID"] = "S-0",
                ["MESOS_SLAVE_PID"] = "slave(1)@127.0.0.1:5051",
                ["MESOS_TASK_ID"] = "t1",
            },
            variables);
        Assert.Equal("0", Of([])["MESOS_CHECKPOINT"]);
    }

    [Fact]
    public void The_agent_s_own_flags_do_not_leak_but_the_listed_variables_do()
    {
        var variables = Of([
            ("MESOS_PORT", "5051"), ("MESOS_CREDENTIAL", "secret"), ("LIBPROCESS_IP", "10.0.0.1"), ("ASPNETCORE_URLS", "x"), ("PATH", "/bin"),
            ("MESOS_NATIVE_LIBRARY", "/lib/libmesos.so"),
        ]);

        Assert.Equal("/bin", variables["PATH"]);
        Assert.Equal("/lib/libmesos.so", variables["MESOS_NATIVE_LIBRARY"]);
        Assert.DoesNotContain(variables.Keys, name => name is "MESOS_PORT" or "MESOS_CREDENTIAL" or "ASPNETCORE_URLS");
        Assert.Equal("127.0.0.1", variables["LIBPROCESS_IP"]);
    }

    [Fact]
    public void The_command_s_variables_override_all_others_and_the_last_of_a_name_counts()
    {
        var variables = Of([("PATH", "/bin")], command: [("PATH", "/opt"), ("MESOS_DIRECTORY", "/mine"), ("A", "1"), ("A", "2")]);

        Assert.Equal(("/opt", "/mine", "2"), (variables["PATH"], variables["MESOS_DIRECTORY"], variables["A"]));
    }

    [Fact]
    public void A_command_finds_its_secrets()
    {
        var secret = new EnvironmentVariable("KEY", "") { Type = EnvironmentVariableType.Secret, Secret = new Secret { Value = new SecretValue([.. "s3"u8]) } };

        Assert.Equal("s3", Of([], task: ATask.With() with { Command = new CommandInfo { Value = "true", Environment = [secret] } })["KEY"]);
    }

    [Fact]
    public void An_executor_finds_its_agent_now_and_after_a_restart()
    {
        var variables = Of([], checkpoint: true, task: AnAgent.TaskOf("t1"));

        Assert.Equal(
            ("e1", "127.0.0.1:5051", "5secs", "15mins", "1secs"),
            (variables["MESOS_EXECUTOR_ID"], variables["MESOS_AGENT_ENDPOINT"], variables["MESOS_EXECUTOR_SHUTDOWN_GRACE_PERIOD"],
                variables["MESOS_RECOVERY_TIMEOUT"], variables["MESOS_SUBSCRIPTION_BACKOFF_MAX"]));
        Assert.DoesNotContain("MESOS_TASK_ID", variables.Keys);
        Assert.DoesNotContain("MESOS_RECOVERY_TIMEOUT", Of([], task: AnAgent.TaskOf("t1")).Keys);
    }

    [Fact]
    public void An_executor_has_a_secret_of_its_own_and_a_command_has_none()
    {
        var one = Of([], task: AnAgent.TaskOf("t1"))[ExecutorSecrets.Variable];

        Assert.Equal(new ExecutorSecrets(Key, true).Of(new FrameworkId("F-0000"), new ExecutorId("e1")), one);
        Assert.DoesNotContain(ExecutorSecrets.Variable, Of([]).Keys);
    }

    private static readonly byte[] Key = new byte[ExecutorSecrets.KeyLength];

    private static Dictionary<string, string> Of(
        (string Name, string Value)[] agent, bool checkpoint = false, (string Name, string Value)[]? command = null, TaskInfo? task = null)
    {
        var settings = new ContainerSettings
        {
            WorkDirectory = "/w",
            Environment = ChildEnvironment.Task.Select(agent.Select(pair => KeyValuePair.Create(pair.Name, pair.Value))),
            AgentPid = "slave(1)@127.0.0.1:5051",
            AgentUser = "ann",
            Secrets = new ExecutorSecrets(Key, true),
        };
        var launched = task ?? ATask.With(environment: command ?? []);
        var start = new AnAgent(checkpoint).Launch(launched).Actions.OfType<AgentAction.Start>().Single();
        return TaskEnvironment.Of(settings, start.Executor, launched);
    }
}
