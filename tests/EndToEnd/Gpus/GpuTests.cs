using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Gpus;

public sealed class GpuTests
{
    private static readonly FrameworkInfo WithGpus =
        new() { Name = "gpus", User = "root", Checkpoint = true, Capabilities = [new(FrameworkCapabilityType.GpuResources)] };

    [Theory]
    [InlineData("plain")]
    [InlineData("oci")]
    [InlineData("docker")]
    public async Task Tasks_exec_sessions_and_checks_reach_only_their_own_GPUs_also_after_the_agent_was_killed(string kind)
    {
        using var gpus = await StandInGpus.Create(3);
        await using var cgroups = new CgroupRoot();
        await using var engine = kind == "docker" ? new DockerEngine() : null;
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=100ms");
        File.SetUnixFileMode(cluster.Folder, (UnixFileMode)0b111_101_101);
        if (engine is not null) await engine.InitializeAsync();
        if (kind == "oci") RootFilesystem.Make($"{cluster.Folder}/root");
        string[] flags =
        [
            "--isolation=filesystem/linux,cgroups/devices,gpu/nvidia", gpus.AgentFlag, cgroups.Flag,
            .. engine is not null ? ["--containerizers=docker", $"--docker_socket={engine.Socket}", "--docker_stop_timeout=10ms"]
                : kind == "oci" ? ["--image_providers=docker"] : (string[])[],
        ];
        var (agent, work) = (await cluster.StartAgent(flags), $"{cluster.Folder}/agent-0");
        await using var framework = await TestFramework.Subscribe(cluster.Master, WithGpus);

        Assert.Equal("gpus=0,1,", await Start("two", 2));
        Assert.Equal("gpus=", await Start("none", 0));
        await agent.Kill9();
        await cluster.RestartAgent(0, flags);
        await framework.AwaitOfferFrom(cluster.Agents[0]);
        Assert.Equal("gpus=2,", await Start("one", 1));

        Assert.Equal("gpus=0,1,", await Exec("two", gpus.Probe));
        Assert.Equal("gpus=", await Exec("none", gpus.Probe));
        Assert.Matches($"^1 {StandInGpus.UuidOf(2)} .*4242", Output("one")[1]);
        if (kind != "plain") Assert.Equal("driver\n/dev/nvidiactl", await Exec("one", "cat /usr/lib/libcuda.so; ls /dev/nvidia*"));
        Assert.Equal(kind == "oci", File.Exists($"{gpus.Folder}/hooked"));

        string[] running = ["two", "none", "one"];
        Array.ForEach(running, id => framework.Scheduler.Kill(new TaskId(id)));
        await framework.End(running);
        Assert.Empty(StandInGpus.Taken(work));

        async Task<string> Start(string id, int count)
        {
            var command = $"{gpus.Probe}; echo $STAND_IN_DRIVER $CUDA_VISIBLE_DEVICES $(grep Groups /proc/self/status); exec sleep 600";
            var image = kind == "docker" ? DockerEngine.Image : kind == "oci" ? $"file://{cluster.Folder}/root" : null;
            await framework.Launch(TestFramework.Command(id, "", $"cpus:0.1;mem:64{(count > 0 ? $";gpus:{count}" : "")}") with
            {
                Command = new()
                {
                    Value = command.Replace("grep", image is null ? "grep" : "busybox grep", StringComparison.Ordinal),
                    User = image is null ? "nobody" : null,
                    Container = image is null ? null : new() { Image = image, Options = ["--net=none"] },
                },
                HealthCheck = new()
                {
                    Type = HealthCheckType.Command,
                    DelaySeconds = 0,
                    Command = new() { Value = $"test \"$({gpus.Probe})\" = \"$(head -n1 $MESOS_SANDBOX/stdout)\"" },
                    IntervalSeconds = 1,
                },
            });
            await framework.Until($"{id} is healthy", () =>
                framework.StatusesOf(id).Any(status => status.Healthy == true || status.State.IsTerminal()));
            Assert.True(framework.EndsOf(id) is [], framework.StatusesOf(id)[^1].Message);
            return Output(id)[0];
        }

        string[] Output(string id) => File.ReadAllLines(
            $"{work}/slaves/{framework.StatusesOf(id)[0].SlaveId}/frameworks/{framework.Scheduler.FrameworkId}"
            + $"/executors/{id}/runs/latest/stdout");

        Task<string> Exec(string id, string command) => Mesos(cluster, "exec", id, "--", "sh", "-c", command);
    }

    [Fact]
    public async Task All_tasks_of_a_group_share_the_GPUs_that_any_of_them_asks_for()
    {
        using var gpus = await StandInGpus.Create(3);
        await using var cgroups = new CgroupRoot();
        await using var cluster = await TestCluster.Start(0);
        RootFilesystem.Make($"{cluster.Folder}/root");
        await cluster.StartAgent("--isolation=cgroups,gpu/nvidia", "--image_providers=docker", gpus.AgentFlag, cgroups.Flag);
        await using var framework = await TestFramework.Subscribe(cluster.Master, WithGpus);
        var (offer, check) = (await framework.Offer(), $"test \"$({gpus.Probe})\" = gpus=0,1,");
        var executor = new ExecutorInfo
        {
            ExecutorId = new("pod"),
            Type = ExecutorType.Default,
            Command = CommandInfo.None,
            Resources = Values.Resources.Parse("cpus:0.1;mem:32"),
        };
        var image = $"'mesos':{{'image':{{'type':'DOCKER','docker':{{'name':'file://{cluster.Folder}/root'}}}}}}";
        TaskInfo[] tasks =
        [
            Pods.PodCluster.Member("plain", check),
            Pods.PodCluster.Member("image", check, image) with { Resources = Values.Resources.Parse("cpus:0.1;mem:64;gpus:2") },
        ];

        var group = tasks.Select(task => task with { SlaveId = offer.SlaveId, Executor = executor, Group = tasks[0].TaskId });
        framework.Scheduler.Accept(offer, [.. group], Filters.None);
        await framework.End(["plain", "image"]);

        Assert.All(tasks, task => Assert.Equal([TaskState.Finished], framework.EndsOf(task.Name)));
        await Eventually.Holds("the executor has released its GPUs", () => StandInGpus.Taken($"{cluster.Folder}/agent-0") is []);
    }

    [Fact]
    public async Task Only_an_agent_that_assigns_GPUs_needs_the_capability_and_refuses_fractions()
    {
        using var gpus = await StandInGpus.Create(2);
        await using var cgroups = new CgroupRoot();
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=100ms");
        await cluster.StartAgent("--isolation=gpu/nvidia", gpus.AgentFlag, cgroups.Flag, "--nvidia_gpu_devices=1", "--hostname=localhost");

        Assert.Matches("(?m)^gpus=1,$", await Mesos(cluster, "execute", "--name=e", "--gpus=1", $"--command={gpus.Probe}"));
        await File.WriteAllTextAsync($"{cluster.Folder}/lines", $"{gpus.Probe}\n{gpus.Probe}\n");
        await Mesos(cluster, "batch", "--gpus=1", $"--out={cluster.Folder}/out", $"{cluster.Folder}/lines");
        Assert.Equal(["gpus=1,\n", "gpus=1,\n"], Directory.GetFiles($"{cluster.Folder}/out", "*.out").Select(File.ReadAllText));
        await Mesos(cluster, "job", "run", "--name=j", "--gpus=1", $"--command=test \"$({gpus.Probe})\" = gpus=1,");
        Assert.Equal("GPU_RESOURCES", (string?)(await cluster.Get("/explain?resources=cpus:1"))["causes"]![0]!["subject"]);

        // The agent that assigns GPUs is free before the other registers, so it would be offered first.
        await using var old = await TestFramework.Subscribe(cluster.Master);
        await cluster.StartAgent("--resources=cpus:1;mem:256;gpus:4");
        var counted = await old.Offer();
        Assert.Equal(4000, counted.Resources.Milli("gpus"));
        await using var aware = await TestFramework.Subscribe(cluster.Master, WithGpus);
        foreach (var (framework, offer) in new[] { (aware, await aware.Offer()), (old, counted) })
        {
            var half = TestFramework.Command("half", "true", "cpus:0.1;mem:32;gpus:0.5") with { SlaveId = offer.SlaveId };
            framework.Scheduler.Accept(offer, [half], Filters.Default);
        }

        Assert.Equal(TaskState.Finished, (await old.Reaches("half", TaskState.Finished)).State);
        Assert.Contains("must be an unsigned integer", (await aware.Reaches("half", TaskState.Finished)).Message, StringComparison.Ordinal);
    }

    private static async Task<string> Mesos(TestCluster cluster, params string[] words)
    {
        var commands = words[0] == "job" ? 2 : 1;
        await using var cli = TestProgram.Start("Cli", [.. words[..commands], $"--master={cluster.Master}", .. words[commands..]]);
        Assert.True(await cli.Exit() == 0, cli.Output);
        return cli.Printed.Trim();
    }
}
