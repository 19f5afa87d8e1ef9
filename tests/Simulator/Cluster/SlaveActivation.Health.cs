using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>How a slave is found silent, and removed.</summary>
internal sealed partial class SlaveActivation : ISlaveMonitorHost
{
    private SlaveMonitor Monitor => field ??= new(_lifecycle, _effects, this);

    void ISlaveMonitorHost.Call(MonitorCall call, Action<AdmitAnswer?> answered)
    {
        var holdings = call == MonitorCall.MarkUnreachable ? _lifecycle.Holdings : null;
        if (call == MonitorCall.Reaffirm)
            Readmit(Machine!.Info, Machine.Epoch.Number, answered, Fail);
        else if (call == MonitorCall.QueueRemoval)
            Ask(() => Cluster.Silos.Registrar().Answers(registrar => registrar.Removals.Enqueue(Id)), _ => answered(new()), Fail);
        else if (call == MonitorCall.LeaveAllocator)
            Ask(() => Cluster.Silos.Allocator().Answers(allocator => allocator.RemoveSlave(Id)), _ => answered(new()), Fail);
        else
            Ask(() => Cluster.Silos.Registrar().Hears<RegistrarActivation, AdmitAnswer>(Serve), answer => answered(answer), Fail);

        void Fail() => answered(null);

        void Serve(RegistrarActivation registrar, Action<AdmitAnswer> reply)
        {
            if (call == MonitorCall.Await) reply(registrar.Await(Id));
            else if (call == MonitorCall.MarkUnreachable) registrar.MarkUnreachable(Id, _activation, holdings, reply);
            else registrar.Remove(new RegistryOperation.Remove(_removalId, Id), _activation, reply);
        }
    }

    void ISlaveMonitorHost.Retry(Action again) => After(TimeSpan.FromSeconds(1), again);

    void ISlaveMonitorHost.CarryOut() => CarryOut();

    void ISlaveMonitorHost.ReportLedger() => Raise();

    void ISlaveMonitorHost.Record(RemovalOutcome outcome) => Cluster.Trace?.Invoke($"{Id} in {Silo.Name} is {outcome}");

    void ISlaveMonitorHost.BeginRemoval(string reason)
    {
        Cluster.Trace?.Invoke($"{Id} is to be removed, says {Silo.Name}");
        Cluster.Machinery.BeginRemoval(Machine!, _effects);
    }

    void ISlaveMonitorHost.Forget()
    {
        CarryOut();
        _agent?.Commands.Close();
    }

    private void Probe()
    {
        while (_deadlines.TryTake(World.GetUtcNow(), out var offer))
            Machine?.Rescind(offer, _effects);
        CarryOut();
        var plan = Monitor.Probe(Cluster.Machinery.MastersWereDown(Cluster.Downtime.HasGrown(ref _downtimeSeen)));
        if (plan.Action == ProbeAction.Remove
            && Cluster.Records.IsStalled && World.Now > Cluster.Records.Stall.From + Cluster.Settings.SlavePingTimeout)
            Cluster.Model.Violate(8, $"{Id} times out while the registry cannot answer");
    }

    public void Ping()
    {
        if (_agent is not { } agent) return;
        var questions = Machine!.Questions;
        AskAgent(
            agent.Agent,
            () => agent.Agent.Ping(agent.Epoch),
            receipt =>
            {
                if (receipt == Receipt.Taken && _agent?.Epoch == agent.Epoch)
                {
                    Machine.Back(questions);
                    Heard(agent.Epoch);
                }
            });
    }

    private void Readmit(SlaveInfo info, long number, Action<AdmitAnswer> answered, Action? failed = null)
    {
        var operation = World.Draw();
        Ask(
            () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<AdmitAnswer> reply) =>
                registrar.Readmit(new RegistryOperation.Readmit(operation, info), new Epoch(_activation, number), reply)),
            answered,
            failed);
    }

    private void UpdateRetention()
    {
        if (_isUpdatingRetention || _lifecycle.DueUpdate is not { } update)
            return;
        _isUpdatingRetention = true;
        if (update.EndsOutage is not null && _agent!.Value.Commands.Count > 0)
        {
            After(TimeSpan.FromMilliseconds(200), Finish);
            return;
        }

        Ask(
            () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<AdmitAnswer> reply) =>
                registrar.UpdateRetention(Id, update, reply)),
            answer =>
            {
                Monitor.Remove(_lifecycle.CompleteUpdate(update, answer, _effects));
                Finish();
            },
            Finish);

        void Finish()
        {
            _isUpdatingRetention = false;
            CarryOut();
        }
    }
}
