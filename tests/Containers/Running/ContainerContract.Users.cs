using System.Diagnostics;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.Protocol;
using Xunit;

namespace MesosOrleans.Tests.Containers.Running;

/// <remarks>As whom a container runs, and what that opens to it.</remarks>
public abstract partial class ContainerContract
{
    [Fact]
    public async Task An_images_user_may_write_in_the_sandbox_which_stays_its_owners()
    {
        var task = await Launched(Command("id -u; echo mine > file && cat file", "-u", "alice"));

        Assert.Equal(0, (await Program.Termination(task)).Status);

        Assert.Equal(["1234", "mine"], await Lines(task, "stdout"));
        Assert.Equal(0u, FileOwner.Of(task.Directory!).Uid);
    }

    [Fact]
    public async Task The_container_of_another_user_than_the_agents_is_that_user_and_can_read_no_more_than_he()
    {
        Directory.CreateDirectory(Folder + "/data");
        await File.WriteAllTextAsync(Folder + "/data/secret", "secret");
        File.SetUnixFileMode(Folder + "/data/secret", UnixFileMode.UserRead);
        File.SetUnixFileMode(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.OtherExecute);
        var command = Command("id -u; id -g; echo mine > file && cat file; cat /data/secret 2>/dev/null || echo closed; grep NoNewPrivs /proc/self/status", "-v", Folder + "/data:/data");

        var task = await LaunchedBy("4242", command);

        await Program.Termination(task);
        Assert.Equal(["4242", "4242", "mine", "closed", "NoNewPrivs:\t1"], await Lines(task, "stdout"));
    }

    [Theory]
    [InlineData("--volume=own:/dev", "a path of the container's runtime"), InlineData("--tmpfs=/proc/sys", "a path of the container's")]
    [InlineData("--tmpfs=/mnt/mesos/sandbox/own", "lies in a volume or the sandbox")]
    public async Task A_member_cannot_mount_where_the_runtime_works_as_root(string option, string reason)
    {
        var sandbox = Program.NewSandbox();
        var command = Command("true", option.Replace("=own", $"={sandbox}/own", StringComparison.Ordinal));
        var launch = ContainerizerProgram.Launch(sandbox, command) with { User = "4242" };
        using (var give = Process.Start("chown", ["4242:4242", sandbox])) await give.WaitForExitAsync();

        var result = await Program.Launch(launch);

        Assert.Contains(reason, result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Outputs_are_not_written_where_a_link_in_the_sandbox_leads()
    {
        await File.WriteAllTextAsync(Folder + "/others", "");
        var launch = ContainerizerProgram.Launch(Program.NewSandbox(), Command("echo mine"));
        File.CreateSymbolicLink(launch.Directory + "/stdout", Folder + "/others");

        var result = await Program.Launch(launch);

        Assert.Equal(1, result.Code);
        Assert.Contains("/stdout cannot be opened", result.Errors, StringComparison.Ordinal);
        Assert.Equal("", await File.ReadAllTextAsync(Folder + "/others"));
    }

    [Fact]
    public async Task A_pipe_in_place_of_an_output_fails_the_launch_and_does_not_hold_it_up()
    {
        var launch = ContainerizerProgram.Launch(Program.NewSandbox(), Command("echo mine"));
        await ImageScene.Tool("mkfifo", launch.Directory + "/stdout");

        var result = await Program.Launch(launch);

        Assert.Contains("/stdout cannot be opened", result.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_container_runs_as_the_user_that_the_agent_names_whoever_owns_the_sandbox()
    {
        var sandbox = Program.NewSandbox();
        await ImageScene.Tool("chmod", "777", sandbox);
        var launch = ContainerizerProgram.Launch(sandbox, Command("id -u; id -g")) with { User = "ada", UserId = 4242, GroupId = 4243 };

        var task = await Launched(launch);
        await Program.Termination(task);

        Assert.Equal(["4242", "4243"], await Lines(task, "stdout"));
    }

    [Fact]
    public async Task Nobody_comes_through_a_volume_where_he_may_not_go_himself()
    {
        var closed = Directory.CreateDirectory(Folder + "/closed", UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute).FullName;
        Directory.CreateDirectory(closed + "/open");
        File.SetUnixFileMode(Folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute | UnixFileMode.OtherExecute);

        var refused = await Assert.ThrowsAnyAsync<Exception>(() => LaunchedBy("4242", Command("true", "-v", closed + "/open:/data")));

        Assert.Contains($"the task's user may not enter {closed}", refused.Message, StringComparison.Ordinal);
        Assert.Empty(await Program.Containers());
    }

    [Fact]
    public async Task A_users_groups_open_a_volume_and_hold_inside_the_container()
    {
        await ImageScene.Tool("sh", "-c", $"cd {Folder}; mkdir -p team/data; echo ours > team/data/file; chgrp -R 777 team; "
            + "chmod -R u=rwX,g=rX,o= team; chmod 711 .");

        var task = await LaunchedBy("4242", Command("cat /data/file", "-v", Folder + "/team/data:/data"), groups: 777);
        await Program.Termination(task);

        string[] expected = GivesSupplementaryGroups ? ["ours"] : [];
        Assert.Equal(expected, await Lines(task, "stdout"));
    }

    [Fact]
    public async Task A_link_in_the_sandbox_mounts_nothing_of_the_machine_even_for_root()
    {
        var volume = new Volume { HostPath = "left/etc", ContainerPath = "/data", Mode = VolumeMode.Rw };
        var launch = ContainerizerProgram.Launch(Program.NewSandbox(), Command("true"));
        launch = launch with { TaskInfo = launch.TaskInfo! with { Container = new() { Type = ContainerType.Mesos, Volumes = [volume] } } };
        File.CreateSymbolicLink(launch.Directory + "/left", "/");

        Assert.Contains("'left' is a link that leaves the sandbox", (await Program.Launch(launch)).Errors, StringComparison.Ordinal);
    }

    protected virtual bool GivesSupplementaryGroups => true;

    /// <summary>As an agent launches for somebody who is not its own user: the sandbox is his.</summary>
    internal async Task<ContainerizerLaunch> LaunchedBy(string uid, CommandInfo command, params uint[] groups)
    {
        var launch = ContainerizerProgram.Launch(Program.NewSandbox(), command) with { User = uid, Groups = [.. groups] };
        using (var give = Process.Start("chown", [$"{uid}:{uid}", launch.Directory!])) await give.WaitForExitAsync();
        return await Launched(launch);
    }
}
