using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

public sealed class DockerContainerTests(DockerEngine engine) : ContainerContract, IClassFixture<DockerEngine>
{
    protected override string Image => DockerEngine.Image;

    protected override string[] Flags => ["--backend=docker", "--docker_socket=" + engine.Socket];

    [Theory]
    [InlineData("disk", "mknod -m 666 disk b 8 0", false), InlineData("covered", "mkdir -p dev; mknod -m 660 dev/sda b 8 0", false)]
    [InlineData("harmless", "mknod -m 666 nothing c 1 3; mknod -m 600 disk b 8 0", true)]
    [InlineData("newline", "touch \"$(printf 'caf\\303\\251\\nx')\"", true)]
    public async Task A_member_cannot_run_an_image_with_a_device_node_that_it_could_open(string name, string script, bool runs)
    {
        var command = Command("true") with { Container = new() { Image = await engine.MakeImage(name, script) } };
        var task = ContainerizerProgram.Launch(Program.NewSandbox(), command) with { User = "4242" };
        using (var give = System.Diagnostics.Process.Start("chown", ["4242:4242", task.Directory!])) await give.WaitForExitAsync();

        var launch = await Program.Launch(task);

        Assert.True(runs ? launch.Code == 0 : launch.Errors.Contains("has the device node", StringComparison.Ordinal), launch.Errors);
        await Program.Destroy(task);
    }

    [Fact]
    public async Task A_members_programs_can_get_no_file_capability_but_that_for_low_ports()
    {
        var task = ContainerizerProgram.Launch(Program.NewSandbox(), Command("grep CapBnd /proc/self/status")) with { User = "4242" };
        using (var give = System.Diagnostics.Process.Start("chown", ["4242:4242", task.Directory!])) await give.WaitForExitAsync();

        await Program.Launch(task);
        await Program.Termination(task);

        Assert.Equal(["CapBnd:\t0000000000000400"], await Lines(task, "stdout"));
    }

    [Fact]
    public async Task A_wait_outlives_a_restart_of_the_engine()
    {
        var task = await Launched("echo before; sleep 1000");
        using var wait = Program.StartWait(task);

        await engine.Restart();

        var output = new MemoryStream();
        await wait.StandardOutput.BaseStream.CopyToAsync(output);
        await wait.WaitForExitAsync();
        // Without live-restore the engine ends its containers when it ends.
        Assert.NotEqual(0, Wire.HostFrame.Read(ContainerizerTerminationCodec.Instance, output.ToArray()).Status);
        Assert.Equal(["before"], await Lines(task, "stdout"));
    }

    [Fact]
    public async Task An_image_that_is_not_there_is_pulled_and_its_progress_told_on_standard_error()
    {
        using var registry = new ImageRegistry();
        var image = new CommandContainerInfo { Image = $"docker://127.0.0.1:{registry.Port}/pulled:1" };
        var task = ContainerizerProgram.Launch(Program.NewSandbox(), Command("echo pulled") with { Container = image });

        var launch = await Program.Launch(task);

        Assert.Equal(0, launch.Code);
        Assert.Contains(launch.Errors.Split('\n'), line => line.EndsWith(": Pull complete", StringComparison.Ordinal));
        Assert.Equal(0, (await Program.Termination(task)).Status);
        Assert.Equal(["pulled"], await Lines(task, "stdout"));
    }

    [Fact]
    public async Task An_image_without_a_shell_runs_its_own_command()
    {
        var task = await Launched(Command("") with { Container = new CommandContainerInfo { Image = DockerEngine.ImageWithoutShell } });

        Assert.Equal(0, (await Program.Termination(task)).Status);
        Assert.Equal(["no shell"], await Lines(task, "stdout"));
    }

    [Fact]
    public async Task What_is_no_program_of_the_image_is_told_in_the_sandbox()
    {
        var task = await Launched(Command("", "--entrypoint=/bin/nothing"));

        Assert.Equal(127 << 8, (await Program.Termination(task)).Status);
        Assert.Contains(await Lines(task, "stderr"), line => line.Contains("/bin/nothing", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Check_tells_of_the_engine()
    {
        var check = await Program.Ask("check");

        Assert.Equal(0, check.Code);
        Assert.Contains("ok  docker: engine", System.Text.Encoding.UTF8.GetString(check.Output), StringComparison.Ordinal);
    }
}
