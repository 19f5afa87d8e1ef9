using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>How a framework loses its scheduler, and ends.</summary>
internal sealed partial class FrameworkActivation
{
    private void Tick()
    {
        if (_state.Info is null)
        {
            if (_slaves.Values.All(line => line.Count == 0))
                Deactivate();
            return;
        }

        Machine.Tick(_effects);
        _inverseOffers.Tick(World.GetUtcNow(), _effects.Events);
        CarryOut();
        Audit();
        var mastersWereDown = Cluster.Downtime.HasGrown(ref _downtimeSeen);
        if (FrameworkTenure.ExcludeDowntime(_state, mastersWereDown, World.GetUtcNow()) && !Persist(_ => { }))
            return;

        switch (_lifecycle.Tick(_state, mastersWereDown, World.GetUtcNow()))
        {
            case TenureVerdict.Ping:
                Ping(_scheduler!);
                break;
            case TenureVerdict.Disconnect:
                Disconnect();
                break;
            case TenureVerdict.StartFailover:
                StartFailover(wasSchedulerLost: false);
                break;
            case TenureVerdict.End when !_lifecycle.HasEndedTasks:
                End("its end was decided before");
                break;
            case TenureVerdict.Expire:
                Turn(Expire);
                break;
        }

        LookAtRecord();
    }

    private void Ping(SchedulerLine line) => Ask<Receipt>(
        () => new Route<Receipt>(line.Process.Process, reply => reply(line.Process.Ping(line.Epoch))),
        receipt =>
        {
            if (receipt == Receipt.Taken)
                _lifecycle.RecordHeartbeat(line.Epoch);
        });

    private void Disconnect()
    {
        CloseSession();
        Machine.Deactivate(_effects);
        CarryOut();
        TellAllocator();
        if (StartFailover(wasSchedulerLost: true) && FrameworkTenure.IsOverdue(_state, World.GetUtcNow()))
            Turn(Expire);
    }

    private void Expire(Action done)
    {
        Ask(Registry, _ => Confirm(Cluster.Downtime.HasGrown(ref _downtimeSeen)), () => Confirm(mastersWereDown: true));

        void Confirm(bool mastersWereDown)
        {
            if (FrameworkTenure.ConfirmExpiry(_state, mastersWereDown, World.GetUtcNow()))
                End("its failover timeout has run out");
            done();
        }
    }

    private bool StartFailover(bool wasSchedulerLost) =>
        Persist(state => FrameworkTenure.StartFailover(state, wasSchedulerLost, World.GetUtcNow()));

    /// <returns>False: another activation has written since.</returns>
    private bool End(string reason)
    {
        Cluster.Trace?.Invoke($"{Id} ends in {Silo.Name}: {reason}");
        if (!Persist(FrameworkTenure.End))
            return false;
        Cluster.Model.Ended(Id);
        EndOffers();
        CloseSession();
        if (_lifecycle.KnowsItsSlaves)
            EndOn(_slaves.Keys);
        else
            Ask(Registry, registry => EndOn(registry.Slaves));
        return true;
    }

    private void CloseSession()
    {
        _scheduler?.Events.Close();
        _scheduler = null;
        _lifecycle.CloseSession();
    }

    /// <summary>The registrar forgets an ID that nobody has subscribed with.</summary>
    public void GiveBack(Action<bool> answer, Action done)
    {
        if (_state.Info is null)
            Read();
        if (_state.Info is not null)
        {
            Finish(true);
            return;
        }

        Cluster.Trace?.Invoke($"{Id} is given back");
        Ask(
            () => Cluster.Silos.Registrar().Hears((RegistrarActivation grain, Action<bool> reply) => grain.RemoveFramework(Id, reply)),
            Finish,
            done);

        void Finish(bool isHeard)
        {
            answer(isHeard);
            done();
        }
    }

    private void EndOffers() => Ask(() => Cluster.Silos.Allocator().Hears((AllocatorActivation allocator, Action<bool> reply) => reply(allocator.RemoveFramework(Id))), _ => { }, () => { });

    /// <summary>The slaves must have heard it before it is forgotten that it is to be told.</summary>
    private void EndOn(IEnumerable<SlaveId> met)
    {
        _lifecycle.EndTasks(met, Cluster.Now, _effects);
        CarryOut();
        Turn(Leave);
    }

    /// <summary>From the first of these calls to the last nothing else is served: who subscribes meanwhile finds the framework as it was before them or after them.</summary>
    private void Leave(Action done)
    {
        if (_slaves.Values.Any(line => line.Count > 0))
            LeaveLater(0.5, done);
        else
            Ask(
                () => Cluster.Silos.Registrar().Hears((RegistrarActivation registrar, Action<bool> reply) => registrar.RemoveFramework(Id, reply)),
                _ => LeaveAllocator(done),
                () => LeaveLater(1, done));
    }

    private void LeaveAllocator(Action done) => Ask(
        () => Cluster.Silos.Allocator().Hears((AllocatorActivation allocator, Action<bool> reply) => reply(allocator.RemoveFramework(Id))),
        _ =>
        {
            Clear();
            done();
        },
        () => LeaveLater(1, done));

    private void LeaveLater(double seconds, Action done)
    {
        done();
        After(TimeSpan.FromSeconds(seconds), () => Turn(Leave));
    }

    private void Clear()
    {
        if (Cluster.Records.Write(Id, new FrameworkState(), _version))
            Read();
        else
            Deactivate();
    }
}
