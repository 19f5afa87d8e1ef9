using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Containers;

[Trait("Category", "Long")]
public sealed class VolumeContainerTests(DockerEngine engine) : IClassFixture<DockerEngine>
{
    private static readonly string Program =
        Path.Combine(Repository.Root, "artifacts/bin/ExternalContainerizer/release/native/mesos-external-containerizer");

    [Theory, InlineData("docker"), InlineData("oci")]
    public async Task A_volume_appears_in_containers_and_belongs_to_their_users(string backend)
    {
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=50ms");
        File.SetUnixFileMode(cluster.Folder, File.GetUnixFileMode(cluster.Folder) | UnixFileMode.OtherExecute);
        RootFilesystem.Make(cluster.Folder + "/root");
        await cluster.StartAgent(
            "--resources=cpus:8;mem:4096;disk(db):100", "--isolation=external",
            $"--containerizer_path={Program} --backend={backend} --docker_socket={engine.Socket}");
        await using var owner = await TestFramework.Subscribe(cluster.Master, new FrameworkInfo { Name = "volumes", Role = "db" });
        var image = new CommandContainerInfo { Image = backend == "docker" ? DockerEngine.Image : $"file://{cluster.Folder}/root" };
        var volume = Resource.Scalar("disk", 10_000, "db").AsVolume("app#data:1", "data");
        await owner.Create(volume);

        await Finishes(volume, "echo x > data/root && [ -e /var/lib/db/root ]");
        await Finishes(volume, "echo x > /var/lib/db/nobody && [ -O data ]", "nobody");
        await Finishes(volume, "echo x > data/image && [ -O data ]", null, "--user", "1234");
        await Finishes(volume.MountedAt("data", VolumeMode.Ro), "cat data/root && ! (echo > data/x) && ! (echo > /var/lib/db/x)");
        var task = TestFramework.OfExecutor("custom", "echo x > data/executor", "");
        var executor = task.Executor! with { Command = task.Executor.Command with { Container = image } };
        await owner.RunOn(volume, task with { Executor = executor });

        var files = Directory.GetFiles(cluster.Folder + "/agent-0/volumes/roles/db/app#data:1").Select(Path.GetFileName);
        Assert.Equal(["executor", "image", "nobody", "root"], files.Order());
        Assert.Empty(Directory.GetFileSystemEntries(cluster.Folder + "/agent-0/volumes/links"));
        cluster.Agents[0].Signal("TERM");
        await cluster.Agents[0].Exit();

        async Task Finishes(Resource mounted, string command, string? user = null, params string[] options)
        {
            var deep = new Volume { HostPath = "data", ContainerPath = "/var/lib/db", Mode = VolumeMode.Rw };
            var end = await owner.RunOn(mounted, TestFramework.Command(Guid.NewGuid().ToString(), "", "cpus:0.1;mem:64") with
            {
                Command = new CommandInfo { Value = command, User = user, Container = image with { Options = [.. options] } },
                Container = new ContainerInfo { Type = ContainerType.Mesos, Volumes = [deep] },
            });
            Assert.True(end.State == TaskState.Finished, $"{command}: {end.Message}");
        }
    }
}
