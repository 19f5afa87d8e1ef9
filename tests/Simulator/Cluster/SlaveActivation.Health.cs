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
        var plan = _lifecycle.Probe(mastersWereDown: false, _isAskingRegistrar, _effects);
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
                _isAskingRegistrar = true;
                Ask(() => Cluster.Silos.Registrar().Answers(registrar => registrar.Await(Id)), Awaited, () => _isAskingRegistrar = false);
                break;
            case ProbeAction.Remove:
                BeginRemoval();
                break;
            case ProbeAction.Deactivate:
                Deactivate();
                break;
        }
    }

    private void Awaited(AdmitAnswer answer)
    {
        _isAskingRegistrar = false;
        var result = _lifecycle.RecordAwaitAnswer(answer, _effects);
        if (result == AwaitResult.Removed)
            Forget();
        else if (result == AwaitResult.UnknownSlave)
            Deactivate();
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
        if (_lifecycle.JudgeReaffirmation(answer) is not null)
            BeginRemoval();
    }

    private void BeginRemoval()
    {
        Cluster.Trace?.Invoke($"{Id} is to be removed, says {Silo.Name}");
        Cluster.Machinery.BeginRemoval(Machine!, _effects);
        CarryOut();
        Remove();
    }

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
