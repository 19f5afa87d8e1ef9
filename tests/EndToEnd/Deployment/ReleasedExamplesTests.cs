using MesosOrleans.Protocol;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>The examples of the releases work with today's SDK package, as source and as binaries.</summary>
[Collection(SharedLocalCluster.Name)]
public sealed class ReleasedExamplesTests(LocalCluster cluster)
{
    [Theory, InlineData(ReleasedPrograms.Format1), InlineData(ReleasedPrograms.Format3)]
    [Trait("Category", "Long")]
    public async Task The_released_examples_run_when_recompiled_against_the_package_and_as_they_were_built(string commit)
    {
        using var folder = new TemporaryFolder();
        var script = Path.Combine(Repository.Root, "tests/EndToEnd/Deployment/build-released-examples.sh");
        await using var build = TestProgram.StartCommand([script, commit, folder.Path]);
        Assert.True(await build.Exit(TimeSpan.FromMinutes(30)) == 0, build.Output);

        await RunExamples($"{folder.Path}/recompiled");
        await RunExamples($"{folder.Path}/binaries");
    }

    private async Task RunExamples(string programs)
    {
        using var folder = new TemporaryFolder();
        Assert.Contains("hello-2 TASK_FINISHED", await Run("HelloFramework", "2"), StringComparison.Ordinal);

        var jobs = folder.File("jobs.json", $$"""
            {"jobs": [
                {"name": "first", "command": "echo first >> {{folder.Path}}/done"},
                {"name": "last", "command": "echo last >> {{folder.Path}}/done", "after": ["first"]}]}
            """);
        await Run("JobQueue", jobs, $"--state={folder.Path}/queue.json");
        Assert.Equal("first\nlast\n", File.ReadAllText($"{folder.Path}/done"));

        await using var copies = new MarkedTasks();
        var state = $"--state={folder.Path}/keeper.json";
        await using (var keeper = Start("ServiceKeeper", state, "--copies=2", $"--command={copies.Sleep()}"))
        {
            await keeper.Says("TASK_RUNNING");
            await Eventually.Holds("two copies run", () => copies.Pids.Count(pid => pid != keeper.Pid) == 2);
            await keeper.Kill9();
        }

        await Run("ServiceKeeper", state, "--stop");
        await Eventually.Holds("no copy is left", () => copies.Count == 0);

        await using var framework = await TestFramework.Subscribe(cluster.Master);
        await framework.Launch(TestFramework.OfExecutor("task", $"exec dotnet {PathOf("ManyTasksExecutor")}", "1"));
        Assert.Equal(TaskState.Finished, (await framework.Reaches("task", TaskState.Finished)).State);

        string PathOf(string example) => $"{programs}/{example}/release/MesosOrleans.{example}.dll";

        TestProgram Start(string example, params string[] arguments) =>
            TestProgram.StartCommand(["dotnet", PathOf(example), cluster.Master, .. arguments]);

        async Task<string> Run(string example, params string[] arguments)
        {
            await using var program = Start(example, arguments);
            Assert.True(await program.Exit() == 0, $"{PathOf(example)}: {program.Output}");
            return program.Printed;
        }
    }
}
