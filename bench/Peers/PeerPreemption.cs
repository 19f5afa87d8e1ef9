using System.Diagnostics;
using System.Text;

namespace MesosOrleans.Bench.Peers;

/// <summary>
/// Fills a local cluster with four batch tasks, and times an urgent service from its HTTP request to its first command. Each task writes a
/// file when it starts, so both sides are timed alike.
/// </summary>
internal sealed class PeerPreemption(PeerKind kind, HttpClient http)
{
    public const int GraceSeconds = 2;

    private const int Victims = 4;
    private const long Second = 1_000_000_000;
    private const string Mesos = "http://127.0.0.1:5050/v2", Nomad = "http://127.0.0.1:4646/v1";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(2), Rest = TimeSpan.FromSeconds(2);

    private readonly string _folder = Directory.CreateDirectory("starts").FullName;

    /// <summary>Nomad stops a task with SIGINT.</summary>
    private string VictimCommand => $"trap '' TERM INT; touch {_folder}/victim-$$; exec sleep 999";

    /// <summary>The median of three urgent services, each of which takes one more victim.</summary>
    public async Task<double> Measure()
    {
        await (kind == PeerKind.Nomad ? FillNomad() : FillMesos());
        await UntilStarted("victim-*", Victims);
        List<double> seconds = [];
        while (seconds.Count < Victims - 1)
        {
            await Task.Delay(Rest);
            var name = $"urgent-{seconds.Count}";
            var command = $"touch {_folder}/{name}; exec sleep 999";
            var watch = Stopwatch.StartNew();
            await (kind == PeerKind.Nomad ? Post($"{Nomad}/jobs", NomadJob(name, "service", 90, 1, command)) : PostApp(name, command));
            await UntilStarted(name, 1);
            seconds.Add(watch.Elapsed.TotalSeconds);
        }

        return PeersReport.Median(seconds);
    }

    private static string NomadJob(string id, string type, int priority, int count, string command) => $$"""
        { "Job": { "ID": "{{id}}", "Type": "{{type}}", "Priority": {{priority}}, "TaskGroups": [ {
          "Name": "tasks", "Count": {{count}}, "EphemeralDisk": { "SizeMB": 10 },
          "Tasks": [ {
            "Name": "task", "Driver": "raw_exec", "Config": { "command": "/bin/sh", "args": ["-c", "{{command}}"] },
            "KillTimeout": {{GraceSeconds * Second}},
            "Resources": { "CPU": 1000, "MemoryMB": 32 }, "LogConfig": { "Disabled": true, "MaxFiles": 1, "MaxFileSizeMB": 1 }
          } ]
        } ] } }
        """;

    private async Task FillNomad()
    {
        await Post($"{Nomad}/operator/scheduler/configuration", """{ "PreemptionConfig": { "ServiceSchedulerEnabled": true } }""");
        await Post($"{Nomad}/jobs", NomadJob("victims", "batch", 10, Victims, VictimCommand));
    }

    private async Task FillMesos()
    {
        await Post($"{Mesos}/jobs", $$"""
            { "id": "victims", "cmd": "{{VictimCommand}}", "array": "1-{{Victims}}", "cpus": 1, "mem": 32, "priority": -10,
              "preemptible": true, "taskKillGracePeriodSeconds": {{GraceSeconds}} }
            """);
        await Post($"{Mesos}/jobs/victims/runs", "{}");
    }

    private Task PostApp(string id, string command) =>
        Post(
            $"{Mesos}/apps", $$"""{ "id": "{{id}}", "cmd": "{{command}}", "cpus": 1, "mem": 32, "priority": 90, "portDefinitions": [] }""");

    private async Task Post(string url, string json)
    {
        using var content = new StringContent(json, Encoding.UTF8, "application/json");
        using var answer = await http.PostAsync(url, content);
        if (!answer.IsSuccessStatusCode) throw new BenchException($"{url} answers {await answer.Content.ReadAsStringAsync()}");
    }

    private async Task UntilStarted(string pattern, int count)
    {
        while (Directory.GetFiles(_folder, pattern).Length < count)
        {
            await Task.Delay(PollInterval);
        }
    }
}
