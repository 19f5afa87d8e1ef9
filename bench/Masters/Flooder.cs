using System.Collections.Immutable;
using System.Globalization;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;

namespace MesosOrleans.Bench;

/// <summary>
/// A framework without manners, in a process of its own: it sends full batches without a pause, whatever it is answered, about tasks and slaves that there are not. It runs until it is killed.
/// </summary>
internal sealed class Flooder : ISchedulerObserver
{
    /// <summary>The first word of the command line that starts it.</summary>
    public const string Command = "flooder";

    /// <summary>Printed once it begins.</summary>
    public const string ReadyPrefix = "flooding: ";

    /// <summary>Batches that are under way at once.</summary>
    private const int Senders = 4;

    private readonly TaskCompletionSource<ImmutableArray<OfferId>> _offered = new();
    private long _next;

    /// <param name="master">The address that a silo printed, without the scheme.</param>
    public static async Task<int> Run(string master)
    {
        await using var connection = await MasterConnection.Connect(master);
        var flooder = new Flooder();
        var id = await connection.Client.Registrar().AddFramework();
        var framework = connection.Client.Framework(id);
        var info = new FrameworkInfo { Name = "flooder", Id = id };
        var subscription = new SchedulerSubscription { Info = info, Scheduler = Guid.NewGuid(), First = true };
        var epoch = (await framework.Subscribe(subscription, connection.Client.CreateObjectReference<ISchedulerObserver>(flooder))).Epoch;
        // To keep offers would be another harm.
        var offers = await flooder._offered.Task;
        await framework.Submit(epoch, new Batch<SchedulerCall>(Guid.NewGuid(), 0, [new SchedulerCall.Suppress(), new SchedulerCall.Accept(offers, [], Filters.None)]));
        Console.WriteLine($"{ReadyPrefix}http://{master}");
        await Task.WhenAll(Enumerable.Range(0, Senders).Select(_ => flooder.Flood(framework, epoch)));
        return 0;
    }

    public Task<Receipt> Deliver(Epoch epoch, Batch<SchedulerEvent> events)
    {
        if (events.Items[0] is SchedulerEvent.OffersMade made)
        {
            _offered.TrySetResult([.. made.Offers.Select(offer => offer.Id)]);
        }

        return Task.FromResult(Receipt.Taken);
    }

    public Task<Receipt> Ping(Epoch epoch) => Task.FromResult(Receipt.Taken);

    private async Task Flood(IFrameworkGrain framework, Epoch epoch)
    {
        var (stream, first) = (Guid.NewGuid(), 0L);
        while (true)
        {
            SchedulerCall[] calls = [.. Enumerable.Range(0, Outbox<SchedulerCall>.BatchSizeMax / 2).SelectMany(_ => Nonsense())];
            try
            {
                await framework.Submit(epoch, new Batch<SchedulerCall>(stream, first, [.. calls]));
            }
            catch (TimeoutException)
            {
                // That is what it is for.
            }

            first += calls.Length;
        }
    }

    private SchedulerCall[] Nonsense()
    {
        var name = Interlocked.Increment(ref _next).ToString(CultureInfo.InvariantCulture);
        var asked = new TaskStatus { TaskId = new TaskId($"unknown-{name}"), State = TaskState.Running };
        return [new SchedulerCall.Kill(new TaskId(name), new SlaveId($"none-{name}")), new SchedulerCall.Reconcile([asked])];
    }
}
