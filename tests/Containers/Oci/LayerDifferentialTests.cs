using MesosOrleans.ExternalContainerizer.Oci;
using MesosOrleans.FileTrees;
using MesosOrleans.Tests.Containers.Running;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Oci;

/// <summary>Compares seeded random layers, as we unpack them, with the root filesystem of a Docker container.</summary>
public sealed class LayerDifferentialTests(DockerEngine engine) : IClassFixture<DockerEngine>, IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mesos-layers-").FullName;

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 8)];

    public void Dispose() => TreeEraser.Delete(_folder);

    [Theory, MemberData(nameof(Seeds))]
    public async Task Layers_unpack_as_in_Docker(int seed)
    {
        RootFilesystem.Make($"{_folder}/base");
        RootFilesystem.Pack($"{_folder}/base", $"{_folder}/0.tar");
        await Python("random_image", $"{seed}", _folder);
        await ImageScene.Tool("sh", "-c", "cd $0; tar -cf image *.tar *.json", _folder);
        await Docker("load", "-i", $"{_folder}/image");
        var container = await Docker("run", "-d", "--net=none", $"random:{seed}", "/bin/busybox", "sleep", "600");
        var expected = await Python("describe_tree", $"/proc/{await Docker("inspect", "-f", "{{.State.Pid}}", container)}/root/t");
        await Docker("rm", "-f", container);
        await Docker("rmi", $"random:{seed}");

        Assert.Equal(expected.Split('\n'), (await Python("describe_tree", $"{Unpack()}/t")).Split('\n'));
    }

    [Fact]
    public async Task Sparse_files_empty_layers_and_linked_accounts_work_and_no_whiteout_leaves_the_root()
    {
        await ImageScene.Tool("sh", "-ec", """
            cd $0; : > 0.tar; mkdir etc; echo app > real; ln -s /real etc/passwd; truncate -s 1M db; echo end >> db; touch .wh.. .wh...
            tar -S --format=pax -cf 1.tar db etc real; tar -czf 2.tar .wh.. .wh...
            """, _folder);

        var root = Unpack();

        Assert.Equal(await File.ReadAllBytesAsync($"{_folder}/db"), await File.ReadAllBytesAsync($"{root}/db"));
        Assert.Equal("app\n", BundleStore.TextOf(root, "etc/passwd"));
    }

    private static Task<string> Python(string script, params string[] words) =>
        ImageScene.Tool("python3", [$"{Repository.Root}/tests/Containers/Oci/{script}.py", .. words]);

    private string Unpack()
    {
        var root = Directory.CreateDirectory($"{_folder}/root").FullName;
        using var store = new LayerStore(root);
        foreach (var layer in Directory.GetFiles(_folder, "*.tar").Order()) store.Apply(layer);
        return root;
    }

    private async Task<string> Docker(params string[] words) =>
        (await ImageScene.Tool("docker", ["--config", $"{_folder}/client", "--host", "unix://" + engine.Socket, .. words])).Trim();
}
