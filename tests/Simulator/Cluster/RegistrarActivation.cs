using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>What the registry held at one moment.</summary>
internal readonly record struct RegistryReading(ImmutableArray<SlaveId> Slaves, ImmutableArray<FrameworkId> Frameworks);

/// <summary>
/// What the registrar grain does, around the same rules. Its log is one value here that takes from the newest activation only: what an older one is asked is never answered, as its append fails.
/// </summary>
internal sealed class RegistrarActivation : SimulatedActivation
{
    private readonly SlaveRecovery _recovery;
    private readonly SlaveHolders _holders = new();
    private readonly SlaveAdmissions _admissions;
    private readonly RecoveryRounds _rounds;
    private bool _isInRound;
    private int _losses = -1;

    public RegistrarActivation(SimulatedCluster cluster, SimulatedProcess silo)
        : base(cluster, silo)
    {
        _recovery = new SlaveRecovery(cluster.Settings.SlaveReregisterTimeout, cluster.Settings.RecoverySlaveRemovalLimit);
        (_admissions, _rounds) = (new(_recovery, _holders), new(_recovery, _holders));
        cluster.Records.Registrar = this;
    }

    private bool Leads => Cluster.Records.Registrar == this;

    public void Readmit(RegistryOperation operation, Epoch holder, Action<AdmitAnswer> answer)
    {
        _holders.Take(operation.Slave, holder);
        Apply(operation, answer);
    }

    public void Remove(RegistryOperation operation, Guid activation, Action<AdmitAnswer> answer) => Ask(
        () => Cluster.Silos.Slave(operation.Slave).Hears((SlaveActivation grain, Action<bool> reply) => reply(grain.ConfirmRemoval(activation))),
        confirmed =>
        {
            if (_admissions.TryApproveRemoval(operation.Slave, activation, confirmed, World.GetUtcNow()))
                Apply(operation, answer);
            else
                answer(new AdmitAnswer { Superseded = true });
        });

    public void Apply(RegistryOperation operation, Action<AdmitAnswer> answer) => After(World.Between(0.5, 25), () => Confirmed(() =>
        answer(_admissions.Complete(operation, Cluster.Records.Apply(operation), [.. Cluster.Records.Frameworks], World.GetUtcNow()))));

    public AdmitAnswer Await(SlaveId slave) =>
        _admissions.Await(Cluster.Records.Registry, slave, [.. Cluster.Records.Frameworks], World.GetUtcNow());

    public void Find(SlaveId slave, Action<SlaveInfo?> answer) => Confirmed(() => answer(InfoOf(slave)));

    public void Read(Action<RegistryReading> answer) => Confirmed(() =>
        answer(new RegistryReading([.. Cluster.Records.Slaves], [.. Cluster.Records.Frameworks])));

    public void AddFramework(FrameworkId framework, Action<bool> answer) => Confirmed(() =>
    {
        Cluster.Records.Frameworks.Add(framework);
        answer(true);
    });

    public void RemoveFramework(FrameworkId framework, Action<bool> answer) => Confirmed(() => answer(Cluster.Records.Frameworks.Remove(framework)));

    public void Wake()
    {
        if (!Leads)
        {
            Deactivate();
            return;
        }

        if (_losses != Cluster.Silos.Losses)
        {
            _losses = Cluster.Silos.Losses;
            Cluster.Silos.Hear(Silo);
            _rounds.RecordSiloLoss();
        }

        if (_isInRound || _rounds.HasRefused)
            return;
        _isInRound = true;
        if (_rounds.IsRestartDue)
            _rounds.Restart(Cluster.Records.Slaves, Cluster.Records.Frameworks, World.GetUtcNow());
        CallEach(_rounds.SlavesToWake, WakeSlave, WakeFrameworks, _recovery.Back);
    }

    protected override void Closed()
    {
    }

    private SlaveInfo? InfoOf(SlaveId slave) => Cluster.Records.Registry.Slaves.GetValueOrDefault(slave)?.Info;

    private Route<bool>? WakeSlave(SlaveId slave) =>
        InfoOf(slave) is { } info ? Cluster.Silos.Serving(slave).Answers(grain => grain.Wake(info)) : this.Answers(_ => true);

    private Route<bool>? ExpireSlave(SlaveId slave) =>
        InfoOf(slave) is { } info ? Cluster.Silos.Serving(slave).Runs(grain => grain.Expire(info)) : this.Answers(_ => true);

    private void WakeFrameworks() =>
        CallEach(_rounds.FrameworksToWake, framework => Cluster.Silos.Framework(framework).Runs(grain => grain.Wake()), KeepFrameworks);

    private void KeepFrameworks()
    {
        _rounds.ScheduleKeepAlive(Cluster.Records.Frameworks, World.GetUtcNow());
        CallEach(_rounds.FrameworksToKeepAlive, framework => Cluster.Silos.Framework(framework).Answers(_ => true), ExpireSlaves);
    }

    private void ExpireSlaves()
    {
        _rounds.Judge(World.GetUtcNow());
        CallEach(_rounds.SlavesToExpire, ExpireSlave, () => _isInRound = false);
    }

    /// <summary>One step of a round. A failed call puts its target back in the queue and ends the round, as in the grain.</summary>
    private void CallEach<T>(Queue<T> queue, Func<T, Route<bool>?> route, Action nextStep, Action<T>? answeredTrue = null)
    {
        var (targets, pending) = (queue.ToArray(), queue.Count);
        queue.Clear();
        if (pending == 0)
            nextStep();
        foreach (var target in targets)
            Ask(() => route(target), answer => Finish(target, answer ? answeredTrue : null), () => Finish(target, queue.Enqueue));

        void Finish(T target, Action<T>? record)
        {
            record?.Invoke(target);
            if (--pending == 0 && queue.Count == 0)
                nextStep();
            else if (pending == 0)
                _isInRound = false;
        }
    }

    private void Confirmed(Action act) => After(World.Between(0.5, 5), () =>
    {
        if (Leads)
            act();
        else
            Deactivate();
    });
}
