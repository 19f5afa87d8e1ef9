using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Scheduling;
using MesosOrleans.Sessions;
using MesosOrleans.Values;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>A user's program that launches, kills, declines and asks.</summary>
internal sealed class SchedulerProcess : SimulatedScheduler
{
    private readonly SimulatedCluster _cluster;
    private readonly FrameworkUser _user;
    private readonly Dictionary<OfferId, Offer> _offers = [];
    private readonly Queue<StatusUpdate> _unread = new();
    private readonly HashSet<Guid> _handed = [];
    private readonly PendingOperations _operations = new();

    public SchedulerProcess(SimulatedCluster cluster, FrameworkUser user)
        : base(cluster, new SimulatedProcess(cluster.World, $"scheduler of {user.Id}"), user.Info)
    {
        (_cluster, _user) = (cluster, user);
        Process.Every(cluster.World.Between(700, 1_500), () =>
        {
            if (!HasEnded)
                Act();
            return !HasEnded;
        });
        Subscribe();
    }

    /// <summary>It was taken over and does nothing more but hold on.</summary>
    public bool IsPassive { get; private set; }

    public IReadOnlyDictionary<OfferId, Offer> Offers => _offers;

    public bool IsQuiet => HasSession && CallsWaiting == 0 && _unread.Count == 0 && _operations.All.IsEmpty;

    public override string ToString() => $"{base.ToString()}, {_unread.Count} updates unread";

    public override void End()
    {
        Process.Kill();
        base.End();
    }

    /// <summary>Another one takes over. If it has never held the framework, it must not come in after that one: to the masters it would be the newer.</summary>
    public void Retire()
    {
        IsPassive = true;
        if (!HasSubscribed)
            End();
    }

    protected override SchedulerSubscription Complete(SchedulerSubscription subscription)
    {
        _offers.Clear();
        return subscription with { PendingOperations = _operations.All };
    }

    protected override void Subscribed(Epoch epoch)
    {
        if (!IsPassive)
            _user.Epoch = epoch.Number;
        else if (HasSubscribed && _user.Scheduler != this && epoch.Number > _user.Epoch && _user.Scheduler is { HasSession: true })
            _cluster.Model.Violate(7, $"a scheduler of {_user.Id} that was taken over got epoch {epoch.Number}");
        if (!HasSubscribed && !IsPassive)
            Reconcile();
    }

    /// <summary>A new scheduler asks about everything whose end its user does not know.</summary>
    private void Reconcile() => Add(new SchedulerCall.Reconcile([.. _user.Open.Select(launch =>
        new TaskStatus { TaskId = launch.Task, State = TaskState.Running, SlaveId = _cluster.Chance(50) ? launch.Slave : null })]));

    private void Act()
    {
        Confirm();
        if (IsPassive)
            return;
        while (_unread.TryDequeue(out var update))
        {
            _user.Hear(update);
            Ledger.Acknowledge(update.Uuid);
            Add(new SchedulerCall.Acknowledge(update.Status.TaskId, update.SlaveId, update.Uuid));
        }

        foreach (var offer in _offers.Values.ToArray())
        {
            if (_user.Wants || (!_user.IsContent && _cluster.Chance(20)))
                Answer(offer);
        }

        if (_cluster.Scenario.IsSteady)
            return;
        if (_user.Open.Count > 0 && _cluster.Chance(_user.IsContent ? 20 : _user.IsService ? 0 : 5))
        {
            var launch = _user.Open.ElementAt(_cluster.World.Random.Next(_user.Open.Count));
            Add(new SchedulerCall.Kill(launch.Task, _cluster.Chance(50) ? launch.Slave : null));
        }

        if (!_user.IsContent && _cluster.Chance(2))
            Add(_cluster.Chance(50) ? new SchedulerCall.Revive() : new SchedulerCall.Reconcile([]));
        if (_user.Open.Count > 0 && _cluster.Chance(_user.IsContent ? 10 : 1))
            Reconcile();
    }

    private void Answer(Offer offer)
    {
        _offers.Remove(offer.Id);
        var filters = new Filters { RefuseSeconds = _cluster.World.Random.Next(4) switch { 0 => 0, 1 => 1, 2 => 5, _ => 30 } };
        var tasks = new List<TaskInfo>();
        var left = offer.Resources;
        var random = _cluster.Scenario.HasOperations && offer.Role == RandomOperations.Role ? new RandomOperations(_cluster) : null;
        var operations = random?.For(ref left) ?? [];
        _operations.Add([.. operations.Select(operation => operation.Id!.Value)], offer.SlaveId, areAwaited: false);
        for (var i = _user.Wants && !_cluster.Chance(15) ? _cluster.World.Random.Next(1, 4) : 0; i > 0 && _user.Wants; i--)
        {
            // Now and then more than there is left.
            var task = _user.Want(offer.SlaveId, Resources.Parse($"cpus:{_cluster.World.Random.Next(1, 3)};mem:{_cluster.World.Random.Next(1, 3) * 64}"));
            task = random is null ? task : task with { Resources = task.Resources + random.Take(ref left) };
            if (Ledger.Launch(_user.Id, task))
            {
                _user.Launched(task);
                tasks.Add(task);
            }
            else
            {
                _user.NotLaunched(task);
            }
        }

        Add(new SchedulerCall.Accept(_cluster.Chance(2) ? [offer.Id, offer.Id] : [offer.Id], [.. tasks], filters)
        {
            FormerEnds = Ledger.FormerEnds([.. tasks]),
            Operations = [.. operations.Select(operation => new PlacedOperation(0, operation))],
        });
    }

    protected override void Hand(SchedulerEvent happening)
    {
        switch (happening)
        {
            case SchedulerEvent.OffersMade made:
                foreach (var offer in made.Offers)
                    _offers[offer.Id] = offer;
                break;
            case SchedulerEvent.OfferRescinded rescinded:
                _offers.Remove(rescinded.OfferId);
                break;
            case SchedulerEvent.OperationUpdated { Status: var status }:
                _cluster.Model.Operations.Told(status.OperationId, status.State);
                _operations.Complete(status);
                if (status.Uuid is { } uuid)
                    Add(new SchedulerCall.AcknowledgeOperation(status.OperationId, uuid));
                break;
            case SchedulerEvent.TaskUpdated { Update: { Status.IsReconciliation: true } answer }:
                if (!IsPassive)
                    _user.Answered(answer.Status);
                break;
            case SchedulerEvent.TaskUpdated { Update: var update }:
                if (!_handed.Add(update.Uuid))
                    _cluster.Model.Violate(5, $"{update.Status.State} of {update.Status.TaskId} is handed out twice to {_user.Id}");
                if (!IsPassive)
                    _unread.Enqueue(update);
                break;
        }
    }

    protected override void Refused(string why)
    {
        if (_user.Scheduler == this)
            _user.Over(why);
    }
}
