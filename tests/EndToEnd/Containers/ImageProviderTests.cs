using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Containers;

public sealed class ImageProviderTests(TestRegistry registry) : IClassFixture<TestRegistry>
{
    [Fact]
    public async Task An_agent_without_an_engine_pulls_an_image_and_runs_it_within_the_ceilings()
    {
        using var folder = new TemporaryFolder();
        await registry.Push("1", """ "WorkingDir":"/app" """);
        await using var silo = TestProgram.Start("Silo", "--port=0", $"--work_dir={folder.Path}/silo");
        var master = await silo.Line("silo ready: http://");
        await using var agent = TestProgram.Start(
            "AgentHost", $"--master={master}", "--port=0", $"--work_dir={folder.Path}/agent", "--resources=cpus:1;mem:1000",
            "--image_providers=docker", $"--docker_registry=http://{registry.Host}", $"--docker_store_dir={folder.Path}/store",
            "--max_task_limits=mem:128", "--max_task_rlimits=nofile:500", "--registration_backoff_factor=50ms");
        await using var framework = await TestFramework.Subscribe(master, new FrameworkInfo { Name = "images" });
        var offer = await framework.Offer();
        TaskInfo[] tasks =
        [
            TaskOf("runs", "app:1", double.PositiveInfinity, 500), TaskOf("memory", "app:1", 129, 500),
            TaskOf("files", "app:1", 64, 501), TaskOf("missing", "app:2", 64, 500),
        ];

        framework.Scheduler.Accept(offer, [.. tasks.Select(task => task with { SlaveId = offer.SlaveId })], Filters.None);
        await framework.End([.. tasks.Select(task => task.TaskId.Value)]);

        Assert.Matches("^Finished", EndOf("runs"));
        Assert.Matches("^Failed.*--max_task_limits", EndOf("memory"));
        Assert.Matches("^Failed.*--max_task_rlimits", EndOf("files"));
        Assert.Matches("^Failed.*manifest unknown", EndOf("missing"));
        Assert.True(Directory.Exists(folder.Path + "/store/pulled-v1"));
        await Eventually.Holds("no container is left", () => Directory.GetDirectories(folder.Path + "/agent/containerizer/bundles") is []);

        Assert.Single(await Prune("""[{"type": "DOCKER", "docker": {"name": "app:1"}}]"""));
        Assert.Empty(await Prune("[]"));

        async Task<string[]> Prune(string excluded)
        {
            using var http = new HttpClient { BaseAddress = new Uri((await agent.Line("agent ready: ")).Trim()) };
            using var call = new StringContent(
                $$"""{"type": "PRUNE_IMAGES", "prune_images": {"excluded_images": {{excluded}} } }""", null, "application/json");
            using var answer = await http.PostAsync(new Uri("/api/v1", UriKind.Relative), call);
            Assert.True(answer.IsSuccessStatusCode, await answer.Content.ReadAsStringAsync());
            return Directory.GetDirectories(folder.Path + "/store/pulled-v1/images");
        }

        string EndOf(string id) => framework.StatusesOf(id).Where(s => s.State.IsTerminal()).Select(s => $"{s.State} {s.Message}").First();
    }

    private static TaskInfo TaskOf(string id, string image, double memory, ulong files)
    {
        const string Script = """
            limit=$(cat /sys/fs/cgroup/memory/memory.limit_in_bytes || cat /sys/fs/cgroup/memory.max)
            [ "$PWD $(ulimit -n) $limit" = "/app 500 134217728" ]
            """;
        return TestFramework.Command(id, "", "cpus:0.1;mem:32") with
        {
            Command = new CommandInfo { Shell = false, Value = "busybox", Arguments = ["busybox", "sh", "-c", Script] },
            Limits = [new TaskLimit("mem", new TaskLimitValue(memory))],
            Container = new ContainerInfo
            {
                Type = ContainerType.Mesos,
                Mesos = new MesosInfo { Image = new ContainerImage { Type = ImageType.Docker, Docker = new DockerImage(image) } },
                RlimitInfo = [new ProcessLimit { Type = ProcessLimitType.Nofile, Soft = files, Hard = files }],
            },
        };
    }
}
