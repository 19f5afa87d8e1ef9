using System.Runtime.Versioning;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster;

/// <summary>What a task can do to others on its machine that run as another user.</summary>
[Collection(SharedGuardedCluster.Name)]
public sealed class NeighbourTests(GuardedCluster guarded)
{
    // Tries what a thief would; what succeeds is printed. What it is allowed to do comes first, so that nothing is refused for another reason.
    private const string Thief = """
        cd "$MESOS_SANDBOX" && cat stdout > /dev/null && ls -d "$VICTIM" > /dev/null || exit 1
        ls "$AGENT" && echo work directory
        ls "$VICTIM/.." && echo runs
        ls "$VICTIM" && echo listed
        cat "$VICTIM/stdout" && echo read
        ls "$AGENT/meta" && echo checkpoints
        cat "$AGENT/meta/executor_key" && echo key
        (cd "$VICTIM" && curl -s --unix-socket executor.sock http://a/slave%281%29/health) && echo socket
        curl -s -f -X POST -H 'Content-Type: application/json' -d "$WORDS" "http://${MESOS_SLAVE_PID#*@}/api/v1/executor" && echo spoke for it
        curl -s -f -X POST -H 'Content-Type: application/json' -H "Authorization: Bearer AAAA" -d "$WORDS" "http://${MESOS_SLAVE_PID#*@}/api/v1/executor" && echo spoke for it with a secret
        true
        """;

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task A_task_neither_reads_what_is_anothers_nor_speaks_for_an_executor_that_is_not_its_own()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "becoming another user needs root");
        var cluster = guarded.Cluster;
        // Else nobody but root gets as far as to the agent's directory.
        File.SetUnixFileMode(cluster.Folder, (UnixFileMode)0x1ED);
        await using var ada = await TestFramework.Subscribe(cluster.Master, new FrameworkInfo { Name = "ada's" }, new SchedulerOptions { Credential = GuardedCluster.Ada });
        await ada.Launch(TestFramework.OfExecutor("kept", $"exec python3 {Path.Combine(Repository.Root, "tests/Cluster/executor.py")} --socket", "run"));
        await ada.Reaches("kept", TaskState.Running);
        // It wants no more offers: they are for bob.
        ada.Scheduler.Deactivate();
        var agent = Path.Combine(cluster.Folder, "agent-0");
        var victim = Assert.Single(Directory.GetDirectories(Path.Combine(agent, "slaves"), "*-*-*-*-*", SearchOption.AllDirectories), path => path.Contains(ada.Scheduler.FrameworkId.Value, StringComparison.Ordinal)
            && Path.GetFileName(Path.GetDirectoryName(path)) == "runs");
        var words = $$$"""{"type":"MESSAGE","executor_id":{"value":"it"},"framework_id":{"value":"{{{ada.Scheduler.FrameworkId}}}"},"message":{"data":"aGk="}}""";

        await using var bob = await TestFramework.Subscribe(
            cluster.Master, new FrameworkInfo { Name = "bob's", User = "nobody" }, new SchedulerOptions { Credential = GuardedCluster.Bob });
        var thief = TestFramework.Command("thief", Thief);
        await bob.Launch(thief with
        {
            Command = thief.Command! with { Environment = [new("VICTIM", victim), new("AGENT", agent), new("WORDS", words)] },
        });

        Assert.Equal(TaskState.Finished, (await bob.Reaches("thief", TaskState.Finished)).State);
        var output = Assert.Single(Directory.GetFiles(Path.Combine(agent, "slaves"), "stdout", SearchOption.AllDirectories), path => path.Contains("/thief/", StringComparison.Ordinal) && !path.Contains("/latest/", StringComparison.Ordinal));
        Assert.Equal("", await File.ReadAllTextAsync(output, TestContext.Current.CancellationToken));
        Assert.True(File.Exists(Path.Combine(victim, "executor.sock")));
        Assert.Empty(ada.Events.OfType<SchedulerEvent.MessageReceived>());
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task An_executor_runs_as_the_user_of_its_framework()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "becoming another user needs root");
        File.SetUnixFileMode(guarded.Cluster.Folder, (UnixFileMode)0x1ED);
        await using var bob = await TestFramework.Subscribe(
            guarded.Cluster.Master, new FrameworkInfo { Name = "bob's", User = "nobody" }, new SchedulerOptions { Credential = GuardedCluster.Bob });
        // The checkout may lie where that user does not get to.
        var executor = Path.Combine(guarded.Cluster.Folder, "executor.py");
        File.Copy(Path.Combine(Repository.Root, "tests/Cluster/executor.py"), executor);
        File.SetUnixFileMode(executor, (UnixFileMode)0x1A4);
        await bob.Launch(TestFramework.OfExecutor("one", $"id -un; exec python3 {executor} --socket", "end"));

        Assert.Equal(TaskState.Finished, (await bob.Reaches("one", TaskState.Finished)).State);
        var output = Directory.GetFiles(Path.Combine(guarded.Cluster.Folder, "agent-0", "slaves"), "stdout", SearchOption.AllDirectories)
            .First(path => path.Contains(bob.Scheduler.FrameworkId.Value, StringComparison.Ordinal));
        Assert.StartsWith("nobody\n", await File.ReadAllTextAsync(output, TestContext.Current.CancellationToken), StringComparison.Ordinal);
    }

    [Theory, InlineData("", ""), InlineData("", "--socket")]
    [InlineData("unshare --pid --fork", ""), InlineData("unshare --pid --fork", "--socket")]
    public async Task An_executor_without_a_token_is_heard_from_its_container_or_user_only(string wrapper, string transport)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "a PID namespace needs root");
        await using var ada = await TestFramework.Subscribe(
            guarded.Cluster.Master, new FrameworkInfo { Name = "ada's" }, new SchedulerOptions { Credential = GuardedCluster.Ada });
        var executor = $"exec {wrapper} python3 {Path.Combine(Repository.Root, "tests/Cluster/executor.py")} --no-token {transport}";
        await ada.Launch(TestFramework.OfExecutor("plain", executor, "run"));
        Assert.Equal(TaskState.Running, (await ada.Reaches("plain", TaskState.Running)).State);

        // The same user is a stranger in another container's PID namespace.
        await ada.Launch(TestFramework.Command("caller", """
            call() { "$@" curl -s -o /dev/null -w '%{http_code}' -H 'Content-Type: application/json' \
              -d '{"type":"HEARTBEAT","executor_id":{"value":"it"},"framework_id":{"value":"'$MESOS_FRAMEWORK_ID'"}}' \
              "http://${MESOS_SLAVE_PID#*@}/api/v1/executor"; }
            [ "$(call) $(call unshare --pid --fork)" = "202 401" ]
            """));
        Assert.Equal(TaskState.Finished, (await ada.Reaches("caller", TaskState.Finished)).State);
    }

    [Fact]
    [SupportedOSPlatform("linux")]
    public async Task A_task_of_another_user_gets_that_users_login_variables_unless_it_sets_them()
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "becoming another user needs root");
        File.SetUnixFileMode(guarded.Cluster.Folder, (UnixFileMode)0x1ED);
        var info = new FrameworkInfo { Name = "bob's", User = "nobody" };
        await using var bob = await TestFramework.Subscribe(guarded.Cluster.Master, info, new() { Credential = GuardedCluster.Bob });
        var task = TestFramework.Command("login", """[ "$HOME $USER $LOGNAME" = "$MESOS_SANDBOX nobody own" ]""");
        await bob.Launch(task with { Command = task.Command! with { Environment = [new("LOGNAME", "own")] } });

        Assert.Equal(TaskState.Finished, (await bob.Reaches("login", TaskState.Finished)).State);
    }

    [Theory]
    [InlineData("ln -s \"$SECRET\" stderr")]
    [InlineData("mkfifo stderr")]
    [SupportedOSPlatform("linux")]
    public async Task Why_a_task_could_not_start_is_read_from_its_own_errors_only(string replacing)
    {
        Assert.SkipUnless(Environment.IsPrivilegedProcess, "becoming another user needs root");
        File.SetUnixFileMode(guarded.Cluster.Folder, (UnixFileMode)0x1ED);
        var secret = Path.Combine(guarded.Cluster.Folder, "secret");
        await File.WriteAllTextAsync(secret, "of root\n", TestContext.Current.CancellationToken);
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        await using var bob = await TestFramework.Subscribe(
            guarded.Cluster.Master, new FrameworkInfo { Name = "bob's", User = "nobody" }, new SchedulerOptions { Credential = GuardedCluster.Bob });
        // The code of a shell that has not found its command.
        var reader = TestFramework.Command("reader", $"cd \"$MESOS_SANDBOX\" && rm stderr && {replacing}; exit 127");
        await bob.Launch(reader with { Command = reader.Command! with { Environment = [new("SECRET", secret)] } });

        var end = await bob.Reaches("reader", TaskState.Failed);
        Assert.Equal(TaskState.Failed, end.State);
        Assert.DoesNotContain("of root", end.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_task_of_a_user_who_does_not_exist_fails_in_words()
    {
        await using var ada = await TestFramework.Subscribe(
            guarded.Cluster.Master, new FrameworkInfo { Name = "ada's", User = "nosuchuser" }, new SchedulerOptions { Credential = GuardedCluster.Ada });
        await ada.Launch(TestFramework.Command("one", "exit 0"));

        var end = await ada.Reaches("one", TaskState.Failed);
        Assert.Equal(TaskState.Failed, end.State);
        Assert.Contains("the user 'nosuchuser' does not exist", end.Message, StringComparison.Ordinal);
    }
}
