using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>How a slave is found silent, and removed.</summary>
internal sealed partial class SlaveActivation
{
    private void Probe()
    {
        while (_deadlines.TryTake(World.GetUtcNow(), out var offer))
            Machine?.Rescind(offer, _effects);
        var mastersWereDown = Cluster.Machinery.MastersWereDown(Cluster.Downtime.HasGrown(ref _downtimeSeen));
        var plan = _lifecycle.Probe(mastersWereDown, _isAskingRegistrar, _effects);
        CarryOut();
        if (plan.Reminded)
            Raise();
        switch (plan.Action)
        {
            case ProbeAction.Ping:
                Ping();
                break;
            case ProbeAction.PingAndReaffirm:
                Ping();
                _isAskingRegistrar = true;
                Readmit(Machine!.Info, Machine.Epoch.Number, Reaffirmed, () => _isAskingRegistrar = false);
                break;
            case ProbeAction.AwaitAgent:
                Await();
                break;
            case ProbeAction.QueueRemoval:
                if (_agent is not null)
                    Ping();
                Ask(() => Cluster.Silos.Registrar().Answers(registrar => registrar.Removals.Enqueue(Id)), _ => { });
                break;
            case ProbeAction.Remove:
                if (Cluster.Records.IsStalled && World.Now > Cluster.Records.Stall.From + Cluster.Settings.SlavePingTimeout)
                    Cluster.Model.Violate(8, $"{Id} times out while the registry cannot answer");
                BeginRemoval();
                break;
            case ProbeAction.Deactivate:
                Deactivate();
                break;
        }
    }

    private void Await()
    {
        _isAskingRegistrar = true;
        Ask(() => Cluster.Silos.Registrar().Answers(registrar => registrar.Await(Id)), Awaited, () => _isAskingRegistrar = false);
    }

    private void Awaited(AdmitAnswer answer)
    {
        _isAskingRegistrar = false;
        var result = _lifecycle.RecordAwaitAnswer(answer, _effects);
        if (result == AwaitResult.Removed)
            Forget();
        else if (result == AwaitResult.UnknownSlave)
            Deactivate();
        else if (_lifecycle.IsUnreachable)
            CarryOut();
    }

    private void Ping()
    {
        var (agent, questions) = (_agent!.Value, Machine!.Questions);
        Ask<Receipt>(
            () => new Route<Receipt>(agent.Agent.Process, reply => reply(agent.Agent.Ping(agent.Epoch))),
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

    private void Reaffirmed(AdmitAnswer answer)
    {
        _isAskingRegistrar = false;
        if (_lifecycle.JudgeReaffirmation(answer, _effects) is not null)
            BeginRemoval();
        CarryOut();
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
                if (_lifecycle.CompleteUpdate(update, answer, _effects) is not null)
                    BeginRemoval();
                Finish();
            },
            Finish);

        void Finish()
        {
            _isUpdatingRetention = false;
            CarryOut();
        }
    }

    private void BeginRemoval()
    {
        Cluster.Trace?.Invoke($"{Id} is to be removed, says {Silo.Name}");
        Cluster.Machinery.BeginRemoval(Machine!, _effects);
        CarryOut();
        if (_lifecycle.HasTimedOut)
            MarkUnreachable(_lifecycle.Holdings);
        else
            Remove();
    }

    private void MarkUnreachable(SlaveRetention? holdings) => Ask(
        () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<AdmitAnswer> reply) =>
            registrar.MarkUnreachable(Id, _activation, holdings, reply)),
        answer =>
        {
            if (_lifecycle.CompleteTimeout(answer, _effects))
                CarryOut();
            else if (answer.Superseded)
                Deactivate();
            else
                Remove();
        },
        () => After(TimeSpan.FromSeconds(1), () => MarkUnreachable(holdings)));

    private void Remove() => Ask(
        () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<AdmitAnswer> reply) =>
            registrar.Remove(new RegistryOperation.Remove(_removalId, Id), _activation, reply)),
        answer =>
        {
            if (answer.Superseded)
            {
                Cluster.Trace?.Invoke($"{Id} in {Silo.Name} learns that it was taken over from");
                Deactivate();
                return;
            }

            _lifecycle.CompleteRemoval(answer.Frameworks, _effects);
            Forget();
            TellAllocator();
        },
        () => After(TimeSpan.FromSeconds(1), Remove));

    private void Forget()
    {
        CarryOut();
        _agent?.Commands.Close();
    }

    private void TellAllocator() => Ask(
        () => Cluster.Silos.Allocator().Hears((AllocatorActivation allocator, Action<bool> reply) => reply(allocator.RemoveSlave(Id))),
        _ => { },
        () => After(TimeSpan.FromSeconds(1), TellAllocator));
}
