using MesosOrleans.Flags;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Values;

// A secure cluster needs these flags, or their variables: --credential, --tls_ca, --tls_cert and --tls_key.
var flags = new FlagSet("HelloFramework", "Says hello from COUNT tasks.", [SecurityFlags.Credential, .. TlsFlags.All], "HOST:PORT COUNT");
if (!ProgramFlags.Read(flags, args, out var given, out var exitCode))
    return exitCode;
if (given.Positional is not [var master, var count] || !int.TryParse(count, out var wanted))
    return ProgramFlags.Refuse(flags.Name, "give HOST:PORT and a number of tasks");

var options = new SchedulerOptions { Credential = SecurityFlags.CredentialOf(given), Tls = TlsFlags.IdentityOf(given) };
var each = Resources.Parse("cpus:0.1;mem:32");
var (launched, finished, failed) = (0, 0, 0);

await using var scheduler = await MesosScheduler.Subscribe(master, new FrameworkInfo { Name = "hello" }, options);
await foreach (var happening in scheduler.Events())
{
    if (happening is SchedulerEvent.OffersMade made)
        foreach (var offer in made.Offers)
            scheduler.Accept(offer, Fill(offer));
    else if (happening is SchedulerEvent.TaskUpdated { Update.Status: var status })
    {
        Console.WriteLine($"{status.TaskId} {status.State.WireName()} {status.Message}");
        if (status.State.IsTerminal())
            _ = status.State == TaskState.Finished ? finished++ : failed++;
        if (finished + failed == wanted)
            return failed == 0 ? 0 : 1;
    }
}

return 1; // The masters refused the framework.

IEnumerable<TaskInfo> Fill(Offer offer)
{
    for (var left = offer.Resources; launched < wanted && left.Contains(each); left -= each)
        yield return new TaskInfo
        {
            Name = "hello",
            TaskId = new TaskId($"hello-{++launched}"),
            SlaveId = offer.SlaveId,
            Resources = each,
            Command = new CommandInfo { Value = $"echo hello from task {launched}" },
        };
}
