using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Services;
using MesosOrleans.Sessions;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>One subscription of the service scheduler. It drops events and answers nothing unless its owner does.</summary>
internal sealed class SimulatedDriver : SimulatedScheduler, ISchedulerDriver
{
    private readonly SimulatedCluster _cluster;
    private readonly Action<SimulatedDriver, SchedulerEvent> _handle;

    public SimulatedDriver(
        SimulatedCluster cluster, SimulatedProcess process, FrameworkInfo info, Action<SimulatedDriver, SchedulerEvent> handle)
        : base(cluster, process, info with { User = "nobody" })
    {
        (_cluster, _handle) = (cluster, handle);
        process.Every(TimeSpan.FromSeconds(2), () =>
        {
            Confirm();
            return !HasEnded;
        });
        Subscribe();
    }

    public void Accept(Offer offer, IEnumerable<OfferOperation> operations, Filters filters)
    {
        var (given, placed) = PlacedOperation.Split(operations);
        var tasks = given.Select(task => _cluster.Services!.Tasks.Launch(Id, task with { Role = offer.Role })).ToList();
        if (!tasks.TrueForAll(task => Ledger.Launch(Id, task)))
            _cluster.Model.Violate(7, "the service scheduler uses the ID of an unfinished task");
        Add(new SchedulerCall.Accept([offer.Id], [.. tasks], filters) { FormerEnds = Ledger.FormerEnds([.. tasks]), Operations = placed });
    }

    public void Answer(InverseOffer offer, bool isAccepted) =>
        Add(new SchedulerCall.AnswerInverseOffers([offer.Id], isAccepted, Filters.Default));

    public void Kill(TaskId task, string? reason) => Add(new SchedulerCall.Kill(task, Ledger.SlaveOf(task)));

    public void Acknowledge(StatusUpdate update)
    {
        Ledger.Acknowledge(update.Uuid);
        Add(new SchedulerCall.Acknowledge(update.Status.TaskId, update.SlaveId, update.Uuid));
    }

    public void Suppress(IEnumerable<string> roles) => Add(new SchedulerCall.Suppress { Roles = [.. roles] });

    public void Revive(IEnumerable<string> roles) => Add(new SchedulerCall.Revive { Roles = [.. roles] });

    public void Reconcile(IEnumerable<TaskStatus> tasks) => Add(new SchedulerCall.Reconcile([.. tasks]));

    protected override SchedulerSubscription Complete(SchedulerSubscription subscription) =>
        subscription with { TakesInverseOffers = true };

    protected override void Subscribed(Epoch epoch) => _handle(this, new SchedulerEvent.Subscribed(Id, HasSubscribed));

    protected override void Hand(SchedulerEvent happening) => _handle(this, happening);

    protected override void Refused(string why) => _handle(this, new SchedulerEvent.Error(why));
}
