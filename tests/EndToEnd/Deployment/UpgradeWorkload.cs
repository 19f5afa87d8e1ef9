using System.Text.Json.Nodes;
using MesosOrleans.Tests.Support;
using Xunit;

namespace MesosOrleans.Tests.EndToEnd.Deployment;

/// <summary>
/// A plain service with three versions, a service with two volumes, and a job with an ended and an active run. All changes go through the
/// HTTP API. The tasks log their starts to files, which reveal a restart even if the API does not show it.
/// </summary>
internal sealed class UpgradeWorkload : IAsyncDisposable
{
    private readonly MarkedTasks _tasks = new();
    private MarathonClient _api = null!;
    private string _folder = "";
    private string[] _before = [];
    private string _firstVersion = "";

    private string Starts => $"{_folder}/starts";

    public async Task Start(MixedCluster cluster)
    {
        (_api, _folder) = (new MarathonClient(cluster.Masters.Split(',')[0]), cluster.Folder);
        var serve = $"echo $MESOS_TASK_ID >> {Starts}; {_tasks.Sleep(1000)}";
        await _api.Until("apps", _ => true);
        await _api.Deploy("PUT apps/web", $$"""{'cmd': '{{serve}}', 'cpus': 0.1, 'env': {'COLOUR': 'red'} }""", 201);
        _firstVersion = (string)(await _api.Get("apps/web"))["app"]!["version"]!;
        await _api.Deploy("PATCH apps/web", "{'env': {'COLOUR': 'blue'}}");
        await _api.Deploy("PATCH apps/web", "{'instances': 2}");
        await _api.Deploy("PUT apps/db", $$"""
            {'cmd': 'echo $MESOS_TASK_ID >> data/writers; {{serve}}', 'cpus': 0.1, 'instances': 2,
             'container': {'type': 'MESOS', 'volumes': [{'containerPath': 'data', 'mode': 'RW', 'persistent': {'size': 16} }]} }
            """, 201);

        var secondRunWaits = $"while [ $MESOS_JOB_RUN_ID = 2 -a ! -e {_folder}/gate ]; do sleep 0.2; done; echo {_tasks.Mark}";
        await _api.Expect(201, "POST jobs", $$"""
            {'id': 'report', 'cpus': 0.1, 'cmd': 'echo run-$MESOS_JOB_RUN_ID >> {{Starts}}; {{secondRunWaits}}'}
            """);
        await StartRun(1, "succeeded");
        await StartRun(2, "running");

        await Eventually.Holds("five copies and two runs have started", () => File.ReadAllLines(Starts).Length == 7);
        Assert.Equal((await _api.Tasks("db")).Order(), Volumes().Select(writers => Assert.Single(writers)).Order());
        _before = await Describe();
    }

    public async Task AssertUnchanged() => Assert.Equal(_before, await Describe());

    /// <summary>Checks that the new scheduler can go on with everything that the former one stored.</summary>
    public async Task AssertUsable()
    {
        // A finished deployment proves that the new scheduler has had offers, and so has had the chance to replace a copy.
        await _api.Deploy("PUT apps/new", $"{{'cmd': '{_tasks.Sleep()}', 'cpus': 0.1}}", 201);
        await AssertUnchanged();

        await File.WriteAllTextAsync($"{_folder}/gate", "");
        await RunReaches(2, "succeeded");
        await StartRun(3, "succeeded");
        Assert.Equal(["run-1", "run-2", "run-3"], File.ReadLines(Starts).Where(line => line.StartsWith("run-", StringComparison.Ordinal)));

        var copies = await _api.Tasks("web");
        await _api.Deploy("PATCH apps/web", "{'instances': 3}");
        Assert.Empty(copies.Except(await _api.Tasks("web")));
        await _api.Deploy("PUT apps/web", $"{{'version': '{_firstVersion}'}}");
        Assert.Equal("red", (string?)(await _api.Get("apps/web"))["app"]!["env"]!["COLOUR"]);

        var formerWriters = await _api.Tasks("db");
        await _api.Deploy("POST apps/db/restart");
        await Eventually.Holds("each new copy has written to an old volume", () => Volumes() is [[_, _], [_, _]]);
        Assert.Equal(formerWriters.Order(), Volumes().Select(writers => writers[0]).Order());
        Assert.Equal((await _api.Tasks("db")).Order(), Volumes().Select(writers => writers[1]).Order());
    }

    public ValueTask DisposeAsync() => _tasks.DisposeAsync();

    /// <summary>Lists the facts that an upgrade must not change.</summary>
    private async Task<string[]> Describe()
    {
        List<string> facts = [];
        foreach (var name in (string[])["web", "db"])
        {
            var app = (await _api.Until($"apps/{name}", answer => (int)answer["app"]!["tasksRunning"]! >= 2))["app"]!;
            facts.Add(Fields(app, "id", "version", "instances", "cmd", "env", "deployments"));
            facts.AddRange(app["tasks"]!.AsArray().Select(task => Fields(task!, "id", "slaveId", "version", "ports")).Order());
            facts.Add(Fields(await _api.Until($"apps/{name}/versions", _ => true), "versions"));
        }

        await RunReaches(1, "succeeded");
        await RunReaches(2, "running");
        return [.. facts, .. File.ReadLines(Starts), .. Volumes().Select(writers => string.Join(' ', writers))];

        static string Fields(JsonNode node, params string[] names) => string.Join(' ', names.Select(name => node[name]!.ToJsonString()));
    }

    /// <summary>For each volume, the IDs of the tasks that have used it.</summary>
    private string[][] Volumes() =>
    [
        .. Directory.GetDirectories(_folder).Select(agent => $"{agent}/volumes/roles").Where(Directory.Exists)
            .SelectMany(roles => Directory.GetFiles(roles, "writers", SearchOption.AllDirectories)).Order().Select(File.ReadAllLines),
    ];

    private async Task StartRun(int number, string state)
    {
        await _api.Expect(201, "POST jobs/report/runs");
        await RunReaches(number, state);
    }

    private Task<JsonNode> RunReaches(int number, string state) =>
        _api.Until($"jobs/report/runs/{number}", run => (string?)run["state"] == state);
}
