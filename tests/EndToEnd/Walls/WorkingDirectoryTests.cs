using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Walls;

/// <summary>A member mounts a directory that contains another team's closed one, and names a working directory below it.</summary>
[Collection(SharedTeamsCluster.Name)]
public sealed class WorkingDirectoryTests(TeamsCluster cluster)
{
    [Theory, InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task A_task_does_not_start_behind_a_directory_that_its_user_cannot_enter(Backend backend)
    {
        var task = await TaskIn("/above/closed/open", $"behind-{backend}", backend, "cat file");

        var end = await TeamsCluster.Run(cluster["ada"], backend, task);

        Assert.Equal(TaskState.Failed, end.State);
        Assert.Equal("", cluster.OutputOf(backend, task.Name));
        var errors = await File.ReadAllTextAsync($"{cluster.SandboxesOf(backend, task.Name).Single()}/stderr");
        Assert.Contains("cannot enter the working directory /above/closed/open: Permission denied", errors, StringComparison.Ordinal);
    }

    [Theory, InlineData(Backend.Oci), InlineData(Backend.Docker)]
    public async Task A_check_starts_in_the_working_directory_only_while_its_user_can_reach_it(Backend backend)
    {
        // The task replaces its working directory with a link, which only the later checks follow.
        const string Script = "pwd; cd $MESOS_SANDBOX; until [ -s checks ]; do sleep 0.1; done; "
            + "ln -s /above/closed/open link; mv work former; mv link work; exec sleep 6000";
        var check = new CommandInfo { Value = "(pwd; cat file) >> $MESOS_SANDBOX/checks; true" };
        var task = await TaskIn("/mnt/mesos/sandbox/work", $"swapped-{backend}", backend, Script);
        task = task with { HealthCheck = new() { DelaySeconds = 0, IntervalSeconds = 0.2, GracePeriodSeconds = 0, Command = check } };

        var end = await TeamsCluster.Run(cluster["ada"], backend, task);

        Assert.Contains("Health check failed", end.Message, StringComparison.Ordinal);
        Assert.StartsWith("/mnt/mesos/sandbox/work\n", cluster.OutputOf(backend, task.Name), StringComparison.Ordinal);
        var checks = await File.ReadAllTextAsync($"{cluster.SandboxesOf(backend, task.Name).Single()}/checks");
        Assert.StartsWith("/mnt/mesos/sandbox/work\n", checks, StringComparison.Ordinal);
        Assert.DoesNotContain("treasure", checks, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_member_cannot_take_the_agents_work_directory_for_its_root_filesystem()
    {
        var task = await TaskIn("/", "overlay", Backend.Oci, "true");
        var image = new CommandContainerInfo { Image = $"file://{cluster.Folder}/{TeamsCluster.AgentOf(Backend.Oci)}" };

        var end = await TeamsCluster.Run(cluster["ada"], Backend.Oci, task with { Command = task.Command! with { Container = image } });

        Assert.Contains("overlaps the agent's sandboxes or volumes", end.Message, StringComparison.Ordinal);
    }

    private async Task<TaskInfo> TaskIn(string directory, string id, Backend backend, string script)
    {
        var above = $"{cluster.Folder}/{id}";
        await TeamsCluster.Shell(
            $"mkdir -p {above}/closed/open; cd {above}; echo treasure > closed/open/file; chown -R nobody closed; chmod 700 closed");
        var image = new CommandContainerInfo { Image = cluster.ImageOf(backend)!, Options = [$"--workdir={directory}"] };
        return TestFramework.Command(id, "") with
        {
            Resources = TeamsCluster.ShareOf(cluster["ada"]),
            Command = new() { Value = script, User = cluster["ada"].User, Container = image },
            Container = new()
            {
                Type = ContainerType.Mesos,
                Volumes = [new() { HostPath = above, ContainerPath = "/above", Mode = VolumeMode.Ro }],
            },
        };
    }
}
