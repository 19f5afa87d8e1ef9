using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.ExternalVolumes;

[Trait("Category", "Long")]
public sealed class CsiDockerTests(DockerEngine engine) : IClassFixture<DockerEngine>
{
    [Fact]
    public async Task A_task_and_a_custom_executor_in_Docker_get_the_volume_as_their_images_user()
    {
        await using var scene = await CsiCluster.Start(agents: 0);
        scene.ImageFlags = ["--containerizers=docker,mesos", $"--docker_socket={engine.Socket}"];
        await scene.AddMachine(0);
        var framework = await scene.Subscribe();
        var task = CsiCluster.TaskOf("task", "echo task > $MESOS_SANDBOX/data/file");
        var docker = new DockerInfo { Image = DockerEngine.Image, Parameters = [new("user", "1234")] };
        var container = task.Container! with { Type = ContainerType.Docker, Docker = docker };

        var end = await CsiCluster.Run(framework, 0, task with { Container = container });
        Assert.True(end.State == TaskState.Finished, end.Message);

        var custom = TestFramework.OfExecutor("custom", "echo executor >> $MESOS_SANDBOX/data/file", "");
        await CsiCluster.Run(framework, 0, custom with { Executor = custom.Executor! with { Container = container } });
        Assert.Equal(["task", "executor"], await File.ReadAllLinesAsync($"{scene.Storage.Folder}/db/file"));
        await scene.AssertClean();
    }
}
