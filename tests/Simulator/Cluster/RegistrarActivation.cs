using System.Collections.Immutable;
using MesosOrleans.Partitions;
using MesosOrleans.Protocol;
using MesosOrleans.Registrar;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Bench.Simulation.Cluster;

/// <summary>What the registry held at one moment.</summary>
internal readonly record struct RegistryReading(
    ImmutableArray<SlaveId> Slaves, ImmutableArray<FrameworkId> Frameworks, Registry Registry, ImmutableArray<SlaveId> Unreachable);

/// <summary>
/// What the registrar grain does, around the same rules. Its log is one value here that takes from the newest activation only:
/// what an older one is asked is never answered, as its append fails.
/// </summary>
internal sealed class RegistrarActivation : SimulatedActivation
{
    private readonly SlaveRecovery _recovery;
    private readonly SlaveHolders _holders = new();
    private readonly SlaveAdmissions _admissions;
    private readonly RecoveryRounds _rounds;
    private readonly FrameworkAdmissions _frameworks;
    private bool _isInRound;
    private int _losses = -1;

    public RegistrarActivation(SimulatedCluster cluster, SimulatedProcess silo)
        : base(cluster, silo)
    {
        _recovery = new SlaveRecovery(cluster.Settings.SlaveReregisterTimeout, cluster.Settings.RecoverySlaveRemovalLimit);
        (_admissions, _rounds) = (new(_recovery, _holders), new(_recovery, _holders));
        Removals = new RemovalQueue(cluster.Settings.Partitions.RemovalInterval ?? TimeSpan.Zero);
        _frameworks = new FrameworkAdmissions(cluster.Records, cluster.Records.Identity, cluster.Settings, World.GetUtcNow())
        {
            SubscriptionTimeout = TimeSpan.FromSeconds(45),
        };
        cluster.Records.Registrar = this;
    }

    public RemovalQueue Removals { get; }

    private bool Leads => Cluster.Records.Registrar == this;

    private DateTimeOffset RecoveryClock => World.GetUtcNow() - Cluster.Downtime.Total;

    public void Readmit(RegistryOperation operation, Epoch holder, Action<AdmitAnswer> answer)
    {
        _holders.Take(operation.Slave, holder);
        Apply(operation, answer);
    }

    public void Remove(RegistryOperation operation, Guid activation, Action<AdmitAnswer> answer) => Ask(
        () => Cluster.Silos.Slave(operation.Slave)
            .Hears((SlaveActivation grain, Action<bool> reply) => reply(grain.ConfirmRemoval(activation))),
        confirmed =>
        {
            if (_admissions.TryApproveRemoval(operation.Slave, activation, confirmed, RecoveryClock))
                Apply(operation, answer);
            else
                answer(new AdmitAnswer { Superseded = true });
        });

    public void Apply(RegistryOperation operation, Action<AdmitAnswer> answer) => After(World.Between(0.5, 25), () => Confirmed(() =>
        answer(WithRetention(
            _admissions.Complete(operation, Cluster.Records.Apply(operation), [.. Cluster.Records.Frameworks], RecoveryClock)))));

    public void MarkUnreachable(SlaveId slave, Guid activation, SlaveRetention? holdings, Action<AdmitAnswer> answer) => Ask(
        () => Cluster.Silos.Slave(slave).Answers(grain => grain.ConfirmRemoval(activation)),
        confirmed =>
        {
            if (_admissions.TryApproveTimeout(slave, activation, hasSession: holdings is not null, confirmed, RecoveryClock))
                Change(slave, stored => RetentionRules.TimeOut(stored, holdings, IsOutOfService(slave), World.GetUtcNow()), answer);
            else
                answer(new AdmitAnswer { Superseded = true });
        });

    public void UpdateRetention(SlaveId slave, RetentionUpdate update, Action<AdmitAnswer> answer) => Change(
        slave,
        stored => RetentionRules.Update(stored, update.Holdings, update.EndsOutage),
        answered =>
        {
            if (update.EndsOutage is not null)
                _rounds.SlavesToWake.Enqueue(slave);
            answer(answered);
        });

    public void ReadRetention(SlaveId slave, Action<SlaveRetention> answer) => Confirmed(() => answer(Cluster.Records.RetentionOf(slave)));

    public AdmitAnswer Await(SlaveId slave) =>
        WithRetention(_admissions.Await(Cluster.Records.Registry, slave, [.. Cluster.Records.Frameworks], RecoveryClock));

    public ImmutableArray<long> ReadSessions(ImmutableArray<SlaveId> slaves) => _admissions.ReadSessions(Cluster.Records.Registry, slaves);

    public void Find(SlaveId slave, Action<SlaveInfo?> answer) => Confirmed(() => answer(InfoOf(slave)));

    public void Read(Action<RegistryReading> answer) => Confirmed(() =>
        answer(new RegistryReading(
            [.. Cluster.Records.Slaves], [.. Cluster.Records.Frameworks], Cluster.Records.Registry,
            [.. Cluster.Records.Unreachable.Keys])));

    public void DrawFramework(Action<FrameworkAdmission> answer) =>
        Confirmed(() => answer(Store(_frameworks.Draw(principal: null, World.GetUtcNow()))));

    public void ClaimFramework(FrameworkId framework, Action<FrameworkAdmission> answer) => Confirmed(() =>
    {
        var records = Cluster.Machinery.FrameworkRecords(Cluster.Records.FrameworkRecords);
        answer(Store(_frameworks.Claim(framework, principal: null, records, World.GetUtcNow())));
    });

    public void RemoveFramework(FrameworkId framework, Action<bool> answer) => Confirmed(() =>
    {
        Cluster.Records.RemoveFramework(framework);
        _frameworks.RecordRemoval(framework, completed: null);
        answer(true);
    });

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
            _rounds.Restart(Cluster.Records.Slaves.Except(Cluster.Records.Unreachable.Keys), Cluster.Records.Frameworks, RecoveryClock);
        CallEach(_rounds.SlavesToWake, WakeSlave, WakeFrameworks, _recovery.Back);
    }

    protected override void Closed()
    {
    }

    private FrameworkAdmission Store(FrameworkAdmission admission)
    {
        if (admission is FrameworkAdmission.Admitted { Framework: var framework })
        {
            Cluster.Records.AddFramework(framework);
            _frameworks.EndWrite(framework);
        }

        return admission;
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
        CallEach(_rounds.FrameworksToKeepAlive, KeepAlive, ExpireSlaves, _frameworks.StopWaiting);
    }

    /// <summary>The answer is true if the grain has heard that its ID is overdue.</summary>
    private Route<bool>? KeepAlive(FrameworkId framework)
    {
        var grain = Cluster.Silos.Framework(framework);
        if (!_frameworks.IsOverdue(framework, World.GetUtcNow()))
            return grain.Answers(_ => false);
        return grain.HearsLong((FrameworkActivation activation, Action<bool> reply, Action done) => activation.GiveBack(reply, done));
    }

    private void ExpireSlaves()
    {
        _rounds.Judge(RecoveryClock);
        CallEach(_rounds.SlavesToExpire, ExpireSlave, TimeOutQueued);
    }

    private void TimeOutQueued()
    {
        if (!Removals.TryDequeue(World.GetUtcNow(), out var slave))
        {
            var due = RetentionRules.ToPrune(Cluster.Records.Unreachable, Cluster.Settings.Partitions, World.GetUtcNow());
            CallEach(new Queue<SlaveId>(_rounds.BeginPruning(due)), PruneSlave, () => _isInRound = false);
            return;
        }

        Ask(
            () => Cluster.Silos.Serving(slave).Answers(grain => grain.TimeOut()),
            wasOverdue =>
            {
                if (!wasOverdue)
                    Removals.ReturnPermit();
                TimeOutQueued();
            },
            () => _isInRound = false);
    }

    private Route<bool>? PruneSlave(SlaveId slave) =>
        InfoOf(slave) is { } info ? Cluster.Silos.Serving(slave).Runs(grain => grain.Prune(info)) : this.Answers(_ => true);

    private void Change(SlaveId slave, Func<SlaveRetention, SlaveRetention> change, Action<AdmitAnswer> answer) => Confirmed(() =>
    {
        if (InfoOf(slave) is not null)
            Cluster.Records.Retain(slave, change(Cluster.Records.RetentionOf(slave)));
        answer(WithRetention(SlaveAdmissions.Describe(Cluster.Records.Registry, slave, [.. Cluster.Records.Frameworks])));
    });

    private AdmitAnswer WithRetention(AdmitAnswer answer) =>
        answer.SlaveId is { } slave ? _admissions.WithRetention(answer, Cluster.Records.RetentionOf(slave), IsOutOfService(slave)) : answer;

    private bool IsOutOfService(SlaveId slave) => InfoOf(slave) is { } info && RetentionRules.IsOutOfService(Cluster.Records.Table, info);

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

    /// <summary>Acts once a quorum has confirmed this activation. Without a quorum the caller gets no answer.</summary>
    public void Confirmed(Action act) => After(World.Between(0.5, 5), () =>
    {
        if (Cluster.Records.IsStalled)
            return;
        if (Leads)
            act();
        else
            Deactivate();
    });
}
