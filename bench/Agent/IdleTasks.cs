using System.Text.Json.Nodes;
using MesosOrleans.Connection;
using MesosOrleans.Values;

namespace MesosOrleans.Bench;

/// <summary>An agent that is filled with tasks, which have written 2 MB to each output and now sleep.</summary>
internal sealed class IdleTasks(BenchProgram agent) : IAsyncDisposable
{
    private const string Command = "seq 300000; seq 300000 >&2; : > $MESOS_SANDBOX/written; exec sleep 3600";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private RunningTasks? _tasks;

    public HttpClient Http { get; } = new() { BaseAddress = agent.Address };

    public int AgentPid => agent.Pid;

    /// <summary>The container of one of the tasks.</summary>
    public string Container { get; private set; } = "";

    /// <summary>Without a back end, the tasks are plain commands.</summary>
    public static async Task<IdleTasks> Start(
        BenchProgram silo, MasterConnection connection, ContainerBackend? backend, int count, string[] flags, CancellationToken cancel)
    {
        if (backend is not null) flags = [.. flags, "--isolation=external", "--docker_stop_timeout=10ms", .. backend.AgentFlags];
        var idle = new IdleTasks(await BenchProgram.Agent(silo.Master, [$"--resources=cpus:{count};mem:{count * 64}", .. flags]));
        try
        {
            var tasks = Enumerable.Range(0, count).Select(i => new RunningTask($"t{i}", Command, Resources.Parse("cpus:1;mem:64")));
            idle._tasks = await RunningTasks.Start(connection, [.. tasks], cancel);
            idle._tasks.SuppressOffers();
            foreach (var executor in await idle.Executors())
            {
                idle.Container = (string)executor!["container"]!;
                while (!File.Exists($"{executor["directory"]}/written")) await Task.Delay(PollInterval, cancel);
            }

            return idle;
        }
        catch
        {
            await idle.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await using (agent)
        using (Http)
        {
            if (_tasks is null) return;

            // A killed agent would leave its containers behind.
            await _tasks.DisposeAsync();
            while ((await Executors()).Any()) await Task.Delay(PollInterval);
            await agent.Stop();
        }
    }

    private async Task<IEnumerable<JsonNode?>> Executors() =>
        JsonNode.Parse(await Http.GetStringAsync("/state.json"))!["frameworks"]!.AsArray().SelectMany(one => one!["executors"]!.AsArray());
}
