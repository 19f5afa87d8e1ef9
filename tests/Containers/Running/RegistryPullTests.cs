using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

public sealed class RegistryPullTests(TestRegistry registry) : IClassFixture<TestRegistry>, IAsyncDisposable
{
    // alice:secret in base64, and for htpasswd.
    private const string Login = "YWxpY2U6c2VjcmV0", Passwords = "alice:$2b$04$WuuOMsDgKr02CB6dCRrws.G7yKBljjAI4JOswefzBO2Aah9qio/BW";

    private readonly ImageScene _scene = new();

    public ValueTask DisposeAsync() => _scene.DisposeAsync();

    [Fact]
    public async Task Concurrent_tasks_share_one_download_of_a_zstd_image()
    {
        var image = await registry.Push("zstd", Says("zstd"), "zstd");

        var results = await Task.WhenAll(Enumerable.Range(0, 3).Select(_ => _scene.Launch(_scene.Oci(), _scene.TaskOf(image))));

        Assert.Equal($"pulling {image}\n", string.Concat(results.Select(result => result.Errors)));
        Assert.Equal("zstd\n", await Run($"{image}@{await registry.DigestOf("zstd")}"));
        Assert.Single(Stored("images"));
    }

    [Fact]
    public async Task An_image_never_stands_in_for_that_of_another_registry_with_its_digest()
    {
        var image = await registry.Push("twin", Says("twin"));
        var other = await registry.Serve("");

        await Run(image);
        await Run($"{other}/app@{await registry.DigestOf("twin")}");

        Assert.Equal(2, Stored("images").Length);
    }

    [Fact]
    public async Task An_index_gives_the_image_for_this_machine()
    {
        var here = TestRegistry.ThisArchitecture;

        Assert.Equal(here + "\n", await Run(await registry.PushIndex("both", "s390x", here)));
        Assert.Contains(here, await Failure(await registry.PushIndex("foreign", "s390x")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_moved_tag_is_seen_only_after_a_forced_pull()
    {
        var image = await registry.Push("moving", Says("old"));
        await Run(image);
        await registry.Push("moving", Says("new"));

        Assert.Equal("old\n", await Run(image));
        Assert.Equal("new\n", await _scene.Run(_scene.Oci(), _scene.TaskOf(image, forcePull: true)));
        Assert.Equal("new\n", await Run(image));
    }

    [Fact]
    public async Task A_login_is_exchanged_for_a_token()
    {
        await registry.Push("private", Says("in"));
        using var tokens = new TokenServer(_scene.Folder, Login);
        var host = await registry.Serve(tokens.Setting);
        Assert.Contains("auth", await Failure(host + "/app:private"), StringComparison.Ordinal);

        await File.WriteAllTextAsync(_scene.Folder + "/config.json", $$"""{"auths":{"{{host}}":{"auth":"{{Login}}"} } }""");

        Assert.Equal("in\n", await Run(host + "/app:private"));
    }

    [Fact]
    public async Task A_credential_helper_gives_a_basic_login_if_the_operator_names_it()
    {
        const string Config = """{"credsStore":"test"}""";
        await registry.Push("private", Says("in"));
        await File.WriteAllTextAsync(_scene.Folder + "/passwords", Passwords);
        var host = await registry.Serve($$"""auth: { htpasswd: { realm: test, path: "{{_scene.Folder}}/passwords" } }""");
        await File.WriteAllTextAsync(_scene.Folder + "/helper", $$"""
            #!/bin/sh
            [ "$1 $(cat)" = "get {{host}}" ] && [ -d "$HOME" ] && echo '{"Username":"alice","Secret":"secret"}'
            """);
        await ImageScene.Tool("install", _scene.Folder + "/helper", _scene.Folder + "/docker-credential-test");
        var (program, task) = (_scene.Oci(), _scene.TaskOf(host + "/app:private"));
        (program.Variables["PATH"], program.Variables["HOME"]) = ($"{_scene.Folder}:{Environment.GetEnvironmentVariable("PATH")}", "");

        await File.WriteAllTextAsync(task.Directory + "/.dockercfg", Config);
        Assert.Contains("authentication required", (await _scene.Launch(program, task)).Errors, StringComparison.Ordinal);

        await File.WriteAllTextAsync(_scene.Folder + "/config.json", Config);
        Assert.Equal("in\n", await _scene.Run(program, task));
    }

    [Fact]
    public async Task A_layer_with_a_wrong_digest_fails_the_launch_and_leaves_nothing()
    {
        var image = await registry.Push("damaged", Says("whole"));
        var layer = await File.ReadAllBytesAsync(registry.LayerFile);

        // The byte is in the gzip header's time, so only the digest can show the change.
        await File.WriteAllBytesAsync(registry.LayerFile, [.. layer[..4], (byte)(layer[4] ^ 1), .. layer[5..]]);
        var result = await _scene.Launch(_scene.Oci(), _scene.TaskOf(image));
        await File.WriteAllBytesAsync(registry.LayerFile, layer);

        Assert.Contains("digest did not match", result.Errors, StringComparison.OrdinalIgnoreCase);
        Assert.Empty(Stored("images", "names", "staging"));
        Assert.Equal("whole\n", await Run(image));
    }

    [Theory, InlineData("connection", "EOF|reset|refused"), InlineData("agent", "has exited"), InlineData("process", "pulling")]
    public async Task A_pull_that_is_cut_off_leaves_nothing_for_a_later_task(string lost, string reason)
    {
        var image = await registry.Push("cut", Says("whole"));
        using var proxy = new StallingProxy(registry.Host);
        var task = _scene.TaskOf(proxy.Host + "/app:cut");
        using var launch = _scene.Oci().Start("launch", ContainerizerLaunchCodec.Instance, task, task.Directory);
        await Eventually.Holds("a part of the layer has arrived", () => proxy.IsStalled);

        if (lost == "connection") proxy.Dispose();
        else if (lost == "agent") launch.StandardInput.Close();
        else launch.Kill(entireProcessTree: true);

        Assert.Matches(reason, await launch.StandardError.ReadToEndAsync());
        Assert.Empty(Stored("images", "names"));
        Assert.Equal("whole\n", await Run(image));
        Assert.Empty(Stored("staging"));
    }

    [Fact]
    public async Task Only_unused_images_are_removed_for_the_headroom()
    {
        var unused = _scene.TaskOf(await registry.Push("unused", Says("unused")));
        await Run(await registry.Push("used", Says("used")));
        var used = Stored("images");
        await _scene.Run(_scene.Oci(), unused);
        await _scene.Oci().Destroy(unused);
        Assert.Equal(2, Stored("images").Length);

        await _scene.Oci("--image_disk_headroom=1").Recover();

        Assert.Equal(used, Stored("images"));
        Assert.Single(Stored("names"));
    }

    [Fact]
    public async Task A_pull_onto_a_full_disk_makes_room_once_an_image_is_unused()
    {
        var (first, second) = (await registry.Push("first", Says("1")), await registry.Push("second", Says("2")));
        var disk = Directory.CreateDirectory(_scene.Folder + "/disk").FullName;
        var program = _scene.Oci("--docker_store_dir=" + disk);
        await ImageScene.Tool("mount", "-t", "tmpfs", "-o", $"size={2 * new FileInfo("/bin/busybox").Length}", "tmpfs", disk);
        try
        {
            await _scene.Run(program, _scene.TaskOf(first));
            Assert.Matches("(?i)no space left", (await _scene.Launch(program, _scene.TaskOf(second))).Errors);
            await _scene.DestroyAll();

            Assert.Equal("2\n", await _scene.Run(program, _scene.TaskOf(second)));
        }
        finally
        {
            await ImageScene.Tool("umount", "-l", disk);
        }
    }

    [Fact]
    public async Task Directories_of_other_users_serve_neither_as_an_image_nor_as_the_store()
    {
        RootFilesystem.Make(_scene.Folder + "/root");
        var task = _scene.TaskOf(_scene.Folder + "/root", ["id", "-u"]) with { User = "alice" };
        await ImageScene.Tool("chown", "1234:1234", task.Directory!);
        await ImageScene.Tool("chmod", "711", _scene.Folder);
        await ImageScene.Tool("chmod", "700", _scene.Folder + "/root");
        Assert.Matches("may not enter .*/root", (await _scene.Launch(_scene.Oci(), task)).Errors);
        await ImageScene.Tool("chmod", "755", _scene.Folder + "/root");
        Assert.Equal("1234\n", await _scene.Run(_scene.Oci(), task));

        var pull = await _scene.Launch(_scene.Oci($"--docker_store_dir={task.Directory}/store"), _scene.TaskOf(registry.Host + "/app:1"));

        Assert.Matches("does not belong to root", pull.Errors);
    }

    private static string Says(string word) => $""" "Cmd":["echo","{word}"] """;

    private string[] Stored(params string[] parts) =>
        [.. parts.SelectMany(part => Directory.GetFileSystemEntries($"{_scene.Folder}/containerizer/pulled-v1/{part}"))];

    private Task<string> Run(string image) => _scene.Run(_scene.Oci(), _scene.TaskOf(image));

    private async Task<string> Failure(string image)
    {
        var result = await _scene.Launch(_scene.Oci(), _scene.TaskOf(image));
        Assert.Equal(1, result.Code);
        return result.Errors;
    }
}
