using System.Net;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Tests.Cluster.Operators;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.Cluster.Recovery;

/// <summary>A silo, an agent, a running task and a weight, which a test harms and an operator repairs.</summary>
internal sealed class ClusterUnderRepair : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly MarkedTasks _tasks = new();
    private readonly List<TestFramework> _frameworks = [];
    private SlaveId _agent;

    /// <summary>The environment of the silo and of the operator's shell.</summary>
    public Dictionary<string, string> Settings { get; } = [];

    public TestCluster Cluster { get; private set; } = null!;

    public string Folder => _folder.Path;

    public async Task Start(params string[] flags)
    {
        await StartEmpty(flags);
        await AddFramework();
        await Order("UPDATE_WEIGHTS", """ "weight_infos":[{"role":"gold","weight":2.5}] """);
    }

    public async Task StartEmpty(params string[] flags)
    {
        TestProgram.Variables.Value = Settings;
        Cluster = await TestCluster.Start(0, [$"--credentials={GuardedCluster.Write(Folder)}", .. flags]);
        TestProgram.Variables.Value = null;
        await Cluster.StartAgent();
    }

    /// <summary>Subscribes a framework with one lasting task. Earlier frameworks stop taking offers.</summary>
    public async Task AddFramework()
    {
        foreach (var earlier in _frameworks)
        {
            earlier.Scheduler.Deactivate();
        }

        var framework = await TestFramework.Subscribe(
            Cluster.Master, new FrameworkInfo { Name = "keeper", Checkpoint = true, FailoverTimeout = 600 });
        _frameworks.Add(framework);
        await framework.Launch(TestFramework.Command("service", _tasks.Sleep()));
        _agent = (await framework.Reaches("service", TaskState.Running)).SlaveId!.Value;
    }

    public async Task RunTask(string id)
    {
        await _frameworks[^1].Launch(TestFramework.Command(id, "true"));
        Assert.Equal(TaskState.Finished, (await _frameworks[^1].Reaches(id, TaskState.Finished)).State);
    }

    public Task DeactivateAgent() => Order("DEACTIVATE_AGENT", OperatorApi.Id("agent_id", _agent.Value));

    public async Task StopSilo()
    {
        Cluster.Silo.Signal("TERM");
        await Cluster.Silo.Exit();
    }

    public async Task StartSilo()
    {
        TestProgram.Variables.Value = Settings;
        await Cluster.StartSilo();
    }

    /// <summary>Runs the commands under a heading of the runbook.</summary>
    public Task<string> Follow(string heading)
    {
        var line = Array.IndexOf(File.ReadAllLines(Path.Combine(Repository.Root, DocsPages.Runbook)), $"## {heading}");
        Assert.True(line >= 0, $"the runbook has no section '{heading}'");
        return Shell(DocsPages.Blocks(Repository.Root).First(block => block.Page == DocsPages.Runbook && block.Line > line).Text);
    }

    public async Task<string> Shell(string commands, int exitCode = 0)
    {
        TestProgram.Variables.Value = Settings;
        await using var shell = TestProgram.StartCommand(
            ["bash", "-euc", """cd "$1"; mesos() { dotnet "$0" "$@"; }; eval "$2" """, TestProgram.PathOf("Cli"), Folder, commands]);
        Assert.True(await shell.Exit() == exitCode, shell.Output);
        return shell.Output;
    }

    /// <summary>Waits until the registrar answers, the same agent is back and each scheduler has its task.</summary>
    public async Task AssertNothingLost(bool isDeactivated = false)
    {
        await Eventually.Holds("the agent, the schedulers and their tasks are back", async () =>
        {
            Assert.Empty(_frameworks.SelectMany(framework => framework.Events.OfType<SchedulerEvent.Error>()));
            Assert.Empty(_frameworks.SelectMany(framework => framework.EndsOf("service")));
            try
            {
                var frameworks = (await Cluster.Get("/master/state.json"))["frameworks"]!.AsArray();
                return _frameworks.Count == frameworks.Count(shown => (bool)shown!["active"]! && shown["tasks"]!.AsArray().Count > 0)
                    && (await Cluster.Get("/slaves"))["slaves"]!.AsArray() is [{ } agent]
                    && (string)agent["id"]! == _agent.Value && ((bool?)agent["deactivated"] ?? false) == isDeactivated;
            }
            catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
            {
                return false;
            }
        });
        Assert.Contains("2.5", (await OperatorApi.Ask(Cluster.Master, "GET_WEIGHTS")).ToJsonString(), StringComparison.Ordinal);
        Assert.Equal(_frameworks.Count, _tasks.Count);
    }

    /// <summary>Only a scheduler that has its task back can kill it and hear of that.</summary>
    public async Task AssertSchedulersControlTheirTasks()
    {
        foreach (var framework in _frameworks)
        {
            framework.Scheduler.Kill(new TaskId("service"));
            Assert.Equal(TaskState.Killed, (await framework.Reaches("service", TaskState.Killed)).State);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var framework in _frameworks)
        {
            await framework.DisposeAsync();
        }

        await _tasks.DisposeAsync();
        if (Cluster is not null)
        {
            await Cluster.DisposeAsync();
        }

        _folder.Dispose();
    }

    private async Task Order(string type, string part) =>
        Assert.Equal((HttpStatusCode.OK, ""), await OperatorApi.Post(Cluster.Master, OperatorApi.Call(type, part), GuardedCluster.Ada));
}
