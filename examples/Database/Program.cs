using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Values;

// A key-value database on a persistent volume. Each run is a new framework that stores nothing itself: the volume belongs to the role,
// so it comes back in an offer, also after its agent has restarted under another ID.
if (args is not ([_, "create" or "drop", _] or [_, "set" or "expect", _, not "", _]))
    return Fail("usage: Database HOST:PORT create|drop NAME, or Database HOST:PORT set|expect NAME KEY VALUE", 2);

var (verb, name) = (args[1], args[2]);
var size = Resources.Parse("cpus:0.1;mem:32;disk:16");
// The CPU and memory are reserved too, so that there is always room to run beside the data.
var reserved = size.Reserve(new Reservation("database") { Labels = [new Label("database", name)] });
var disk = reserved.List.Single(entry => entry.Name == "disk");
var volume = disk.AsVolume(name, "data");
var database = reserved - Resources.Of(disk) + Resources.Of(volume);

try
{
    await using var scheduler = await MesosScheduler.Subscribe(args[0], new FrameworkInfo { Name = name, Role = "database" });
    Console.Error.WriteLine(verb == "create" ? $"waiting for an offer of {size}" : $"waiting for an offer of the volume '{name}'");
    var isLaunched = false;
    await foreach (var happening in scheduler.Events())
    {
        if (happening is SchedulerEvent.Error error)
            return Fail(error.Message);
        if (happening is SchedulerEvent.TaskUpdated { Update.Status: var status } && status.State.IsTerminal())
            return status.State == TaskState.Finished ? Done() : Fail($"{verb} {args[3]}: {status.State.WireName()} {status.Message}");

        var offers = happening is SchedulerEvent.OffersMade made ? made.Offers : [];
        if (verb == "create" && offers.Any(offer => offer.Resources.Contains(database)))
            return Fail($"'{name}' exists already");
        foreach (var offer in offers)
        {
            if (isLaunched || !offer.Resources.Contains(verb == "create" ? size : database))
                scheduler.Decline(offer);
            else if (verb == "create")
                return Outcome(await scheduler.Apply(offer, OfferOperation.Reserve(reserved), OfferOperation.Create(volume)));
            else if (verb == "drop")
                return Outcome(await scheduler.Apply(offer, OfferOperation.Destroy(volume), OfferOperation.Unreserve(reserved)));
            else
            {
                scheduler.Accept(offer, [Query(offer.SlaveId)]);
                isLaunched = true;
            }
        }
    }

    return Fail("the subscription ended");
}
catch (Exception e) when (e is MasterUnreachableException or FormatException)
{
    return Fail(e.Message);
}

// Each key is a file. The rename makes a write atomic.
TaskInfo Query(SlaveId agent) => new()
{
    Name = verb,
    TaskId = new TaskId(verb),
    SlaveId = agent,
    Resources = database,
    Command = new CommandInfo
    {
        Value = verb == "set"
            ? """printf %s "$VALUE" > data/new && sync data/new && mv data/new "data/key-$KEY" && sync data/"""
            : """printf %s "$VALUE" | cmp - "data/key-$KEY" """,
        Environment = [new("KEY", Uri.EscapeDataString(args[3])), new("VALUE", args[4])],
    },
};

int Outcome(IEnumerable<OperationStatus> statuses) =>
    statuses.FirstOrDefault(one => one.State != OperationState.Finished) is { } bad ? Fail($"{bad.State}: {bad.Message}") : Done();

int Done()
{
    Console.WriteLine($"{verb}: ok");
    return 0;
}

static int Fail(string message, int code = 1)
{
    Console.Error.WriteLine(message);
    return code;
}
