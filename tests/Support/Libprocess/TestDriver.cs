using System.Diagnostics;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;

namespace MesosOrleans.Tests.Support;

/// <summary>Sends what the scheduler driver of Mesos 1.11 sends, or with <paramref name="isLegacy"/> that of 0.19.</summary>
internal sealed class TestDriver(string master, bool isLegacy = false, TlsIdentity? tls = null) : IAsyncDisposable
{
    public static readonly FrameworkInfo Plain = new() { Name = "driver", User = Environment.UserName };

    private readonly HashSet<Guid?> _acknowledged = [];

    public TestPeer Peer { get; } =
        new(isLegacy ? "scheduler(1)" : $"scheduler-{Guid.NewGuid()}", $"master@{master}") { IsLegacy = isLegacy, Tls = tls };

    public FrameworkId Id { get; set; }

    public Task<bool> LogIn(Credential credential, Action? beforeEachStep = null) => Peer.LogIn(credential, beforeEachStep);

    public Task Subscribe(FrameworkInfo info, bool force = false, params string[] suppressed) =>
        isLegacy && info.Id is null ? Peer.Send(SchedulerMessages.RegisterFramework, new(info))
        : isLegacy ? Peer.Send(SchedulerMessages.ReregisterFramework, new(info, force))
        : Peer.Send(SchedulerMessages.Subscribe, new()
        {
            FrameworkId = info.Id,
            Type = SchedulerCallType.Subscribe,
            Subscribe = new(info) { Force = force, SuppressedRoles = [.. suppressed], OfferConstraints = new() },
        });

    public async Task<MasterInfoMessage> Register(FrameworkInfo? info = null, params string[] suppressed)
    {
        await Subscribe(info ?? Plain, force: info?.Id is not null, suppressed);
        var registered = await Peer.Receive(SchedulerMessages.FrameworkRegistered);
        Id = registered.FrameworkId;
        return registered.MasterInfo;
    }

    public Task Call(SchedulerCallMessage call) => Peer.Send(SchedulerMessages.Call, call with { FrameworkId = Id });

    /// <summary>Declines the offers that do not fit. The cluster must have one agent.</summary>
    public async Task<OfferMessage> Offer(Func<OfferMessage, bool>? fits = null)
    {
        var waited = Stopwatch.StartNew();
        while (waited.Elapsed < TimeSpan.FromMinutes(1))
        {
            var message = await Peer.Receive(SchedulerMessages.ResourceOffers);
            var found = message.Pids.Length == message.Offers.Length
                ? message.Offers.FirstOrDefault(fits ?? (_ => true))
                : throw new InvalidOperationException("libmesos would crash: the offers and their PIDs differ in number");
            foreach (var other in message.Offers.Where(offer => offer.Id != found?.Id))
            {
                await Launch(other);
            }

            if (found is not null)
            {
                return found;
            }
        }

        throw new TimeoutException("no offer fits");
    }

    public Task Accept(OfferMessage offer, params OperationMessage[] operations) => Call(new()
    {
        Type = SchedulerCallType.Accept,
        Accept = new() { OfferIds = [offer.Id], Operations = [.. operations], Filters = Filters.None },
    });

    public Task Launch(OfferMessage offer, params IEnumerable<TaskInfo> tasks)
    {
        var launch = new LaunchTasksMessage { TaskInfos = [.. tasks.Select(task => task with { SlaveId = offer.SlaveId })] };
        return isLegacy
            ? Peer.Send(SchedulerMessages.LaunchTasks, new(Id, Filters.None) { OfferId = offer.Id, Tasks = launch.TaskInfos })
            : Accept(offer, new OperationMessage { Type = OperationType.Launch, Launch = launch });
    }

    public Task Kill(string task) => isLegacy
        ? Peer.Send(TaskMessages.KillTask, new(Id, new TaskId(task)))
        : Call(new() { Type = SchedulerCallType.Kill, Kill = new(new TaskId(task)) });

    public Task Teardown() =>
        isLegacy ? Peer.Send(SchedulerMessages.UnregisterFramework, new(Id)) : Call(new() { Type = SchedulerCallType.Teardown });

    public Task Acknowledge(LibprocessUpdate update) => isLegacy
        ? Peer.Send(TaskMessages.StatusUpdateAcknowledgement, new(update.SlaveId!.Value, Id, update.Status.TaskId, update.Uuid!.Value))
        : Call(new()
        {
            Type = SchedulerCallType.Acknowledge,
            Acknowledge = new(update.SlaveId!.Value, update.Status.TaskId, [.. update.Uuid!.Value.ToByteArray(bigEndian: true)]),
        });

    /// <summary>Waits for an update, and acknowledges it if it names a PID. Like libmesos, it also acknowledges repeats.</summary>
    public async Task<StatusUpdateMessage> Reaches(string task, ToldState state, bool acknowledges = true)
    {
        while (true)
        {
            // An acknowledgement can be lost with a silo, and the task's next update waits behind the repeat.
            var message = await Peer.Receive(TaskMessages.StatusUpdate, it => it.Update.Status.TaskId.Value == task
                && (it.Update.Status.State == state || (acknowledges && _acknowledged.Contains(it.Update.Uuid))));
            if (acknowledges && message.Pid is not null)
            {
                _acknowledged.Add(message.Update.Uuid);
                await Acknowledge(message.Update);
            }

            if (message.Update.Status.State == state) return message;
        }
    }

    public async Task<string> Error() => (await Peer.Receive(SchedulerMessages.FrameworkError)).Message;

    public ValueTask DisposeAsync() => Peer.DisposeAsync();
}
