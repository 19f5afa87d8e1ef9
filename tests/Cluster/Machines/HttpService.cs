using System.Collections.Concurrent;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Tests.Cluster.Machines;

/// <summary>Keeps three HTTP servers on different agents. It knows nothing about maintenance but one label.</summary>
internal sealed class HttpService(MesosScheduler scheduler)
{
    public const int Copies = 3;

    private static readonly HttpClient Http = new();

    private readonly ConcurrentQueue<int> _ports = [];
    private readonly Dictionary<TaskId, SlaveId> _tasks = [];

    public int Launched => _ports.Count;

    public async Task Keep(CancellationToken cancel)
    {
        await foreach (var next in scheduler.Events(cancel))
        {
            if (next is SchedulerEvent.TaskUpdated { Update.Status: var status } && status.State.IsTerminal())
            {
                _tasks.Remove(status.TaskId);
            }

            foreach (var offer in (next as SchedulerEvent.OffersMade)?.Offers ?? [])
            {
                var isWanted = _tasks.Count < Copies && !_tasks.ContainsValue(offer.SlaveId);
                scheduler.Accept(offer, isWanted ? [NewCopy(offer.SlaveId)] : [], Filters.None);
            }
        }
    }

    /// <summary>Asks the oldest first, so that a copy and its replacement cannot both be missed.</summary>
    public async Task<int> CountAnswers()
    {
        var answers = 0;
        foreach (var port in _ports)
        {
            Task asking = Http.GetStringAsync($"http://127.0.0.1:{port}/");
            await asking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            answers += asking.IsCompletedSuccessfully ? 1 : 0;
        }

        return answers;
    }

    private TaskInfo NewCopy(SlaveId agent)
    {
        var port = FreePorts.Next();
        _ports.Enqueue(port);
        // The slow start makes a drain that does not wait for health visible.
        var task = TestFramework.Command($"web-{port}", $"sleep 2; exec python3 -m http.server --bind 127.0.0.1 {port}") with
        {
            SlaveId = agent,
            Labels = [new("disruption_max_unavailable", "1")],
            HealthCheck = new() { Http = new() { Port = (uint)port }, DelaySeconds = 0, IntervalSeconds = 0.3, GracePeriodSeconds = 120 },
        };
        _tasks[task.TaskId] = agent;
        return task;
    }
}
