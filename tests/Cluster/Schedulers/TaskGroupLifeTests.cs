using MesosOrleans.Protocol;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Schedulers;

/// <summary>What tasks of a group have as others do: files that are fetched, checks, a time, a role, and a life beyond their agent's.</summary>
public sealed class TaskGroupLifeTests
{
    private static readonly CheckInfo Check = new() { DelaySeconds = 0, IntervalSeconds = 0.1, TimeoutSeconds = 60 };
    private static readonly HealthCheck Health = new() { DelaySeconds = 0, IntervalSeconds = 0.1, TimeoutSeconds = 60, GracePeriodSeconds = 0, Failures = 2 };

    [Fact]
    public async Task Tasks_of_a_group_have_their_own_files_checks_and_time()
    {
        await using var cluster = await TestCluster.Start(1, "--allocation_interval=200ms");
        await using var framework = await TestFramework.Subscribe(cluster.Master);
        var file = Path.Combine(cluster.Folder, "fetched");
        await File.WriteAllTextAsync(file, "exit 7", TestContext.Current.CancellationToken);

        var fetches = InGroup("files", "fetches", "sh bin/run");
        var uri = new CommandUri { Value = file, OutputFile = "bin/run", Cache = true };
        await framework.Launch(fetches with { Command = fetches.Command! with { Uris = [uri] } }, InGroup("files", "lacks", "test ! -e bin && exec sleep 1000"));
        Assert.Equal("Command exited with status 7", (await framework.Reaches("fetches", TaskState.Failed)).Message);
        Assert.Equal(TaskState.Killed, (await framework.Reaches("lacks", TaskState.Killed)).State);

        // What checks a task is where the task is, with its variables.
        var told = InGroup("told", "told", "touch well; exec sleep 1000");
        await framework.Launch(told with
        {
            Command = told.Command! with { Environment = [new EnvironmentVariable("CODE", "5")] },
            Check = Check with { Command = new CommandCheck(new CommandInfo { Value = "test -e well && test \"$PWD\" = \"$MESOS_SANDBOX\" && exit $CODE" }) },
        });
        await framework.Until("what the check finds", () => framework.StatusesOf("told").Any(status => status.CheckStatus?.Command?.ExitCode == 5));

        await framework.Launch(InGroup("sick", "sick", "touch ill; exec sleep 1000") with { HealthCheck = Health with { Command = new CommandInfo { Value = "test ! -e ill" } } });
        Assert.StartsWith("Health check failed 2 times in a row", (await framework.Reaches("sick", TaskState.Failed)).Message, StringComparison.Ordinal);

        await framework.Launch(InGroup("late", "late", "exec sleep 1000") with { MaxCompletionTime = TimeSpan.FromMilliseconds(100) }, InGroup("late", "other", "exec sleep 1000"));
        Assert.Equal(TaskStatusReason.MaxCompletionTimeReached, (await framework.Reaches("late", TaskState.Failed)).Reason);
        Assert.Equal(TaskState.Killed, (await framework.Reaches("other", TaskState.Killed)).State);
    }

    [Fact]
    [Trait("Category", "Long")]
    public async Task Groups_outlive_their_agent_with_their_checks_and_each_task_keeps_its_role()
    {
        // Just enough for both groups, since offers count for the roles, too.
        const string Resources = "--resources=cpus:0.6;mem:128";
        await using var cluster = await TestCluster.Start(0, "--allocation_interval=200ms");
        await cluster.StartAgent(Resources);
        await using var framework = await TestFramework.Subscribe(cluster.Master, new FrameworkInfo
        {
            Name = "test",
            Checkpoint = true,
            Roles = ["ads", "web"],
            Capabilities = [new FrameworkCapability(FrameworkCapabilityType.MultiRole)],
        });
        string[] tasks = ["ads-1", "ads-2", "web-1", "web-2"];
        foreach (var _ in new[] { "ads", "web" })
        {
            // Who has something in one role is offered the rest in the other.
            var offer = await framework.Offer();
            var first = InGroup(offer.Role, $"{offer.Role}-1", "exec sleep 1000") with { Check = Check with { Command = new CommandCheck(new CommandInfo { Value = "test -e sign" }) } };
            framework.Scheduler.Accept(offer, [first with { SlaveId = offer.SlaveId }, InGroup(offer.Role, $"{offer.Role}-2", "exec sleep 1000") with { SlaveId = offer.SlaveId }], Filters.None);
        }

        foreach (var task in tasks)
            await framework.Reaches(task, TaskState.Running);
        await framework.Until("what the check finds", () => framework.StatusesOf("web-1").Any(status => status.CheckStatus?.Command?.ExitCode == 1));
        var before = await Held(cluster);
        Assert.Equal("ads cpus 0.3, web cpus 0.3", before);

        await cluster.Agents[0].Kill9();
        var directory = Directory.EnumerateDirectories(Path.Combine(cluster.Folder, "agent-0/slaves"), "web-1", SearchOption.AllDirectories).Single(path => !path.Contains("/latest/", StringComparison.Ordinal));
        await File.WriteAllTextAsync(Path.Combine(directory, "sign"), "", TestContext.Current.CancellationToken);
        // On a busy machine an executor may need more than the usual two seconds to come back.
        await cluster.RestartAgent(0, Resources, "--executor_reregistration_timeout=15secs");

        await framework.Until("what the check finds now", () => framework.StatusesOf("web-1")[^1].CheckStatus?.Command?.ExitCode == 0);
        await Eventually.Holds("the roles have what they had", async () => await Held(cluster) == before);
        Assert.All(tasks, task => Assert.Empty(framework.EndsOf(task)));
        framework.Scheduler.Kill(new TaskId("ads-2"));
        Assert.Equal(TaskState.Killed, (await framework.Reaches("ads-2", TaskState.Killed)).State);
        Assert.Equal(TaskState.Killed, (await framework.Reaches("ads-1", TaskState.Killed)).State);
        Assert.Empty(framework.EndsOf("web-1"));

        // Nothing may outlive the test, as it would outlive this agent.
        framework.Scheduler.Kill(new TaskId("web-1"));
        await framework.Reaches("web-2", TaskState.Killed);
    }

    private static TaskInfo InGroup(string group, string id, string command) => TestFramework.Command(id, command) with
    {
        Group = new TaskId(group),
        Executor = new ExecutorInfo { ExecutorId = new ExecutorId($"of {group}"), Type = ExecutorType.Default, Command = CommandInfo.None, Resources = Values.Resources.Parse("cpus:0.1;mem:32") },
    };

    /// <summary>What is used of the slave, by role.</summary>
    private static async Task<string> Held(TestCluster cluster) => string.Join(", ",
        (await OperatorApi.Ask(cluster.Master, "GET_ROLES"))["get_roles"]!["roles"]!.AsArray()
            .Select(role => ((string)role!["name"]!, (role["resources"]?.AsArray() ?? []).SingleOrDefault(one => (string)one!["name"]! == "cpus")))
            .Where(role => role.Item2 is not null)
            .Select(role => $"{role.Item1} cpus {role.Item2!["scalar"]!["value"]}"));
}
