using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Sessions;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>What the SDK's session does, around the real ledger. A subclass is the program that uses it.</summary>
internal abstract class SimulatedScheduler(SimulatedCluster cluster, SimulatedProcess process, FrameworkInfo info)
{
    private readonly Guid _id = cluster.World.Draw();
    private Session? _session;
    private TimeSpan _heardAt;
    private bool _opening;
    private bool _confirming;

    public SimulatedProcess Process => process;

    public FrameworkId Id => info.Id!.Value;

    public bool HasSession => _session?.Epoch is not null;

    public bool HasEnded { get; private set; }

    public int CallsWaiting => _session?.Calls.Count ?? 0;

    protected bool HasSubscribed { get; private set; }

    protected SchedulerLedger Ledger { get; } = new();

    public override string ToString() =>
        $"{Process.Name}, epoch {_session?.Epoch?.Number}, {CallsWaiting} calls on their way{(_opening ? ", subscribing" : "")}";

    public virtual void End()
    {
        HasEnded = true;
        _session?.Calls.Close();
    }

    /// <summary>Ends the framework.</summary>
    public void Teardown()
    {
        if (HasEnded || _session?.Epoch is not { } epoch)
            return;
        cluster.Network.Call(
            Process,
            () => cluster.Silos.Framework(Id).Hears((FrameworkActivation grain, Action<Receipt> reply) => reply(grain.Teardown(epoch))),
            receipt =>
            {
                if (receipt == Receipt.UnknownSession)
                    Process.After(TimeSpan.FromSeconds(1), Teardown);
                else
                    Over("torn down");
            },
            Teardown);
    }

    public Receipt Deliver(Epoch epoch, Batch<SchedulerEvent> events)
    {
        if (HasEnded || _session is not { } session)
            return Receipt.UnknownSession;
        if (session.Epoch is null)
            return Receipt.Busy;
        if (session.Epoch != epoch)
            return Receipt.UnknownSession;
        _heardAt = cluster.World.Now;
        foreach (var happening in session.Events.Take(events))
            Receive(happening);
        return Receipt.Taken;
    }

    public Receipt Ping(Epoch epoch)
    {
        if (HasEnded || _session?.Epoch != epoch)
            return Receipt.UnknownSession;
        _heardAt = cluster.World.Now;
        return Receipt.Taken;
    }

    protected abstract SchedulerSubscription Complete(SchedulerSubscription subscription);

    protected abstract void Subscribed(Epoch epoch);

    protected abstract void Hand(SchedulerEvent happening);

    /// <summary>The masters have ended the session for good.</summary>
    protected abstract void Refused(string why);

    protected void Subscribe()
    {
        if (HasEnded || _opening)
            return;
        _opening = true;
        var session = new Session();
        session.Calls = new SimulatedLine<SchedulerCall>(
            cluster.World, Process, (batch, receipt) => Submit(session, batch, receipt), _ => Broken(session));
        foreach (var call in (_session?.Calls.Close() ?? []).Where(SchedulerSessionRules.OutlivesSession))
            session.Calls.Add(call);
        _session = session;
        var subscription = SchedulerSessionRules.Subscription(Ledger, info, _id, isFirst: !HasSubscribed);
        subscription = Complete(subscription);
        cluster.Network.Call<SubscribeAnswer>(
            Process,
            () => cluster.Silos.Framework(Id).HearsLong((FrameworkActivation grain, Action<SubscribeAnswer> reply, Action done) =>
                grain.Subscribe(subscription, this, reply, done)),
            answer => Subscribed(session, answer),
            () =>
            {
                _opening = false;
                Process.After(cluster.World.Between(50, 2_000), Subscribe);
            });
    }

    private void Subscribed(Session session, SubscribeAnswer answer)
    {
        _opening = false;
        if (HasEnded)
            return;
        if (answer.Error is { } error)
        {
            Over(error);
            return;
        }
        _heardAt = cluster.World.Now;
        session.Epoch = answer.Epoch;
        Subscribed(answer.Epoch);
        HasSubscribed = true;
        if (session.IsBroken)
            Subscribe();
    }

    private void Submit(Session session, Batch<SchedulerCall> batch, Action<Receipt> receipt)
    {
        if (session.Epoch is { } epoch)
        {
            cluster.Network.Call(
                Process, () => cluster.Silos.Framework(Id).Answers(grain => grain.Submit(epoch, batch)), receipt);
        }
    }

    private void Broken(Session session)
    {
        session.IsBroken = true;
        if (session == _session)
            Subscribe();
    }

    private void Receive(SchedulerEvent happening)
    {
        switch (happening)
        {
            case SchedulerEvent.Error error:
                Over(error.Message);
                break;
            case SchedulerEvent.TaskUpdated { Update: var update }
                when SchedulerSessionRules.Receive(Ledger, update) is not UpdateAction.Deliver and var action:
                if (action == UpdateAction.Acknowledge)
                    Add(new SchedulerCall.Acknowledge(update.Status.TaskId, update.SlaveId, update.Uuid));
                break;
            default:
                Hand(happening);
                break;
        }
    }

    protected void Confirm()
    {
        if (_session is not { Epoch: { } epoch } session || _opening || _confirming
            || cluster.World.Now - _heardAt < SchedulerSessionRules.SilenceTimeout)
            return;
        _confirming = true;
        cluster.Network.Call(
            Process,
            () => cluster.Silos.Framework(Id).Hears((FrameworkActivation grain, Action<Receipt> reply) => reply(grain.Confirm(epoch))),
            receipt =>
            {
                _confirming = false;
                if (receipt == Receipt.UnknownSession)
                    Broken(session);
                else
                    _heardAt = cluster.World.Now;
            },
            () => _confirming = false);
    }

    private void Over(string why)
    {
        HasEnded = true;
        _session?.Calls.Close();
        Refused(why);
    }

    protected void Add(SchedulerCall call) => _session?.Calls.Add(call);

    private sealed class Session
    {
        public Epoch? Epoch { get; set; }

        public bool IsBroken { get; set; }

        public Inbox Events { get; } = new();

        public SimulatedLine<SchedulerCall> Calls { get; set; } = null!;
    }
}
