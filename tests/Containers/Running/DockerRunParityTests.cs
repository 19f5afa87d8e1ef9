using MesosOrleans.Protocol;
using MesosOrleans.Tests.Containers.Plans;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

/// <summary>Both backends against a real engine and runc, with <c>docker run</c> as the reference.</summary>
public sealed class DockerRunParityTests(DockerEngine engine, TestRegistry registry)
    : IClassFixture<DockerEngine>, IClassFixture<TestRegistry>, IAsyncDisposable
{
    private const string Probe = """ "Entrypoint":["busybox","sh","-c","pwd; id -u; id -g; echo $HOME $A $B; printf '<%s>' \"$@\"","-"] """;
    private const string Shell = """ "Entrypoint":["busybox","sh","-c"] """;

    private readonly ImageScene _scene = new();

    private ContainerizerProgram OnDocker => new(_scene.Folder, "--backend=docker", "--docker_socket=" + engine.Socket);

    private ContainerizerProgram[] Backends => [OnDocker, _scene.Oci()];

    public ValueTask DisposeAsync() => _scene.DisposeAsync();

    [Theory]
    [InlineData(""" "Cmd":["pwd"] """, "")]
    [InlineData(""" "Cmd":["id"],"WorkingDir":"/app" """, "", "pwd")]
    [InlineData(Probe + ""","Cmd":["x y"],"WorkingDir":"/app","User":"alice","Env":["A=1","B=2"] """, "env=B=3")]
    [InlineData(Probe + ""","Cmd":["x"],"User":"77:88" """, "", "it's $A", "", "*")]
    [InlineData(Probe + ""","Cmd":["x"],"WorkingDir":"/app" """, "entrypoint=pwd workdir=/etc")]
    [InlineData(Shell, "ulimit=nofile=100:200 shm-size=8m tmpfs=/t:size=1m dns=192.0.2.1 add-host=db:192.0.2.2 init=true", """
        ulimit -Sn; ulimit -Hn; stat -fc '%T %b' /dev/shm /t; echo $PPID; busybox grep -h 192.0.2.[12] /etc/resolv.conf /etc/hosts
        """)]
    [InlineData(Shell, "", "busybox grep Seccomp: /proc/self/status; busybox unshare -U true; echo $?")]
    [InlineData(Shell, "", "for f in hosts resolv.conf hostname; do echo >> /etc/$f && echo $f; done; umask")]
    [InlineData(Shell, "security-opt=seccomp=unconfined", "busybox grep Seccomp: /proc/self/status")]
    public async Task A_container_prints_what_it_prints_under_docker_run(string config, string parameters, params string[] argv)
    {
        var image = await Push(config);
        var options = parameters.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(option => "--" + option);

        var expected = await Docker(["run", "--rm", "--net=none", .. options, image, .. argv]);

        Assert.NotEmpty(expected);
        var outputs = await Task.WhenAll(Backends.Select(backend => _scene.Run(backend, _scene.TaskOf(image, argv, parameters))));
        Assert.Equal([expected, expected], outputs);
    }

    [Fact]
    public async Task The_OCI_backend_denies_the_calls_and_masks_the_paths_that_Docker_does()
    {
        var task = _scene.TaskOf(await Push(Shell), ["$MESOS_SANDBOX/calls; busybox wc -c < /proc/interrupts"], "");
        await File.WriteAllTextAsync($"{task.Directory}/calls.c", """
            #include <errno.h>
            #include <stdio.h>
            #include <sys/syscall.h>
            #include <unistd.h>
            static void try(long call, long first) { printf("%d ", syscall(call, first, 1, 0, 0, 0) < 0 ? errno : 0); }
            int main(void) {
                try(SYS_socket, 2); try(SYS_socket, 38); try(SYS_socket, 40); try(SYS_socket, 38 + (1L << 32));
                try(SYS_personality, 0); try(SYS_personality, 0x40000); try(SYS_set_mempolicy, 0); try(SYS_clone3, 0);
            }
            """);
        await ImageScene.Tool("cc", ["-static", "-o", $"{task.Directory}/calls", $"{task.Directory}/calls.c"]);

        // 1 is EPERM, and 38 is ENOSYS.
        Assert.Equal("0 1 1 38 0 38 1 38 0\n", await _scene.Run(_scene.Oci(), task));
    }

    [Fact]
    public async Task A_container_bursts_until_it_is_resized_and_is_stopped_by_its_images_signal()
    {
        const string Script = """
            show() { cd /sys/fs/cgroup; echo $(cat cpu/cpu.cfs_quota_us memory/memory.limit_in_bytes cpu.max memory.max); }
            trap 'show; exit 7' USR1; trap 'exit 8' TERM; echo $(cat /proc/self/oom_score_adj; show); while :; do sleep 0.1; done
            """;
        var image = await Push(Shell + ""","StopSignal":"SIGUSR1" """);
        foreach (var backend in Backends)
        {
            var task = _scene.TaskOf(image, [Script]) with { Limits = new ResourceLimits(1.5, double.PositiveInfinity).ToList() };
            await _scene.Start(backend, task);
            await Eventually.Holds("the trap is set", () => ImageScene.Output(task).Length > 0);

            Assert.Equal("", (await backend.Update(task, "cpus:1;mem:48")).Errors);
            await backend.Destroy(task, TimeSpan.FromMinutes(1));

            Assert.Equal(7 << 8, (await backend.Termination(task)).Status);
            Assert.Matches(@"^\d{3} 150000.* (max|\d{19})\n(-1|max).* 50331648$", ImageScene.Output(task));
        }
    }

    [Fact]
    public async Task A_named_volume_outlives_its_container_and_has_the_drivers_options()
    {
        var image = await Push(Shell);
        var container = Launches.Container($$"""
            {"type":"DOCKER","docker":{"image":"{{image}}","volume_driver":"local"},"volumes":[
              {"mode":"RW","container_path":"/a","host_path":"kept"},
              {"mode":"RW","container_path":"/b","source":{"docker_volume":{"name":"memory","driver_options":
                {"parameter":[{"key":"type","value":"tmpfs"},{"key":"device","value":"tmpfs"}]} } } }]}
            """);

        Assert.Equal("tmpfs\n", await _scene.Run(OnDocker, _scene.TaskOf(container, "echo data > /a/f; stat -fc %T /b")));
        await _scene.DestroyAll();

        Assert.Equal("data\n", await _scene.Run(OnDocker, _scene.TaskOf(image, ["echo new > /a/f; cat /a/f"], "volume=kept:/a:ro")));
    }

    [Fact]
    public async Task With_a_log_driver_both_the_engine_and_the_sandbox_get_the_output()
    {
        const string Script = "until [ -e $MESOS_SANDBOX/go ]; do sleep 0.1; done; echo out; echo err >&2";
        var task = _scene.TaskOf(await Push(Shell), [Script], "log-driver=json-file log-opt=max-size=1m label=a=b");
        var name = "mesos-" + task.ContainerId.Value;

        await _scene.Start(OnDocker, task);
        await File.WriteAllTextAsync(task.Directory + "/go", "");
        await OnDocker.Termination(task);

        await Eventually.Holds("it is copied", () => (ImageScene.Output(task), ImageScene.Output(task, "stderr")) == ("out\n", "err\n"));
        Assert.Equal("out\n", await Docker("logs", name));
        Assert.Equal("map[max-size:1m] b\n", await Docker("inspect", "-f", "{{.HostConfig.LogConfig.Config}} {{.Config.Labels.a}}", name));
    }

    private Task<string> Push(string config) => registry.Push($"{Guid.NewGuid():N}", config);

    private Task<string> Docker(params string[] words) =>
        ImageScene.Tool("docker", ["--config", _scene.Folder, "--host", "unix://" + engine.Socket, .. words]);
}
