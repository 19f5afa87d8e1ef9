using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Values;

// Runs each command as a task, and exits when all have ended. 'mesos local --port=5050' starts a cluster to try it on.
if (args is not [var master, _, ..])
{
    Console.Error.WriteLine("usage: dotnet run -- HOST:PORT COMMAND...");
    return 2;
}

var perTask = Resources.Parse("cpus:0.1;mem:32");
var commands = args.Skip(1).Index().ToDictionary(entry => new TaskId($"task-{entry.Index + 1}"), entry => entry.Item);
var waiting = new Queue<TaskId>(commands.Keys);
// An update may arrive twice, so the results are kept by task.
var results = new Dictionary<TaskId, TaskState>();

await using var scheduler = await MesosScheduler.Subscribe(master, new FrameworkInfo { Name = "MesosFramework.1" });
await foreach (var next in scheduler.Events())
{
    switch (next)
    {
        case SchedulerEvent.OffersMade made:
            // Answer every offer, because no other framework can use it meanwhile. An answer without tasks declines it.
            foreach (var offer in made.Offers) scheduler.Accept(offer, TasksFor(offer));
            break;
        case SchedulerEvent.TaskUpdated { Update.Status: var status }:
            Console.WriteLine($"{status.TaskId} {status.State.WireName()} {status.Message}");
            if (status.State.IsTerminal()) results[status.TaskId] = status.State;
            if (results.Count == commands.Count) return results.Values.All(state => state == TaskState.Finished) ? 0 : 1;
            break;
        case SchedulerEvent.Error error:
            Console.Error.WriteLine(error.Message);
            break;
    }
}

return 1;

IEnumerable<TaskInfo> TasksFor(Offer offer)
{
    for (var left = offer.Resources; left.Contains(perTask) && waiting.TryDequeue(out var id); left -= perTask)
    {
        yield return new TaskInfo
        {
            Name = id.Value,
            TaskId = id,
            SlaveId = offer.SlaveId,
            Resources = perTask,
            Command = new CommandInfo { Value = commands[id] },
        };
    }
}
