using MesosOrleans.Registrar;

namespace MesosOrleans.Slaves;

/// <summary>Probes one slave's agent and takes a removal through the registry (rules 4.2.7 and 4.2.10; invariant 3).</summary>
internal sealed class SlaveMonitor(SlaveLifecycle lifecycle, SlaveEffects effects, ISlaveMonitorHost host)
{
    private int _openQuestions;
    private bool _isRemoving, _isRemovalDue;

    public ProbePlan Probe(bool mastersWereDown)
    {
        var plan = lifecycle.Probe(mastersWereDown, _openQuestions > 0, effects);
        if (plan.HasEffects) host.CarryOut();
        if (plan.Reminded) host.ReportLedger();
        if (plan.Action is ProbeAction.Ping or ProbeAction.PingAndReaffirm or ProbeAction.QueueRemoval) host.Ping();
        switch (plan.Action)
        {
            case ProbeAction.PingAndReaffirm:
                Ask(MonitorCall.Reaffirm, answer =>
                {
                    Remove(lifecycle.JudgeReaffirmation(answer, effects));
                    host.CarryOut();
                });
                break;
            case ProbeAction.AwaitAgent:
                AwaitAgent();
                break;
            case ProbeAction.Remove:
                Remove(new("health check timed out"));
                break;
            case ProbeAction.QueueRemoval:
                Ask(MonitorCall.QueueRemoval, _ => { });
                break;
            case ProbeAction.Deactivate:
                host.Deactivate();
                break;
        }

        return plan;
    }

    public void AwaitAgent() => Ask(MonitorCall.Await, answer =>
    {
        var result = lifecycle.RecordAwaitAnswer(answer, effects);
        if (result == AwaitResult.Removed) host.Forget();
        else if (result == AwaitResult.UnknownSlave) host.Deactivate();
        else if (lifecycle.IsUnreachable) host.CarryOut();
    });

    /// <summary>Begins the removal, if there is an order. An order that comes during a removal is carried out after it.</summary>
    public bool Remove(RemovalOrder? order)
    {
        if (order is null) return false;
        host.BeginRemoval(order.Reason);
        host.CarryOut();
        _isRemovalDue = true;
        if (!_isRemoving) NextRemoval();
        return true;
    }

    // A probe does not wait for the answer, because the grain must serve others while the registrar moves to another silo.
    private void Ask(MonitorCall call, Action<AdmitAnswer> answered)
    {
        _openQuestions++;
        host.Call(call, answer =>
        {
            if (answer is not null) answered(answer);
            _openQuestions--;
        });
    }

    private void Insist(MonitorCall call, Action<AdmitAnswer> answered) => host.Call(call, answer =>
    {
        if (answer is null) host.Retry(() => Insist(call, answered));
        else answered(answer);
    });

    private void NextRemoval()
    {
        (_isRemoving, _isRemovalDue) = (_isRemovalDue, false);
        if (!_isRemoving) return;
        if (lifecycle.HasTimedOut) Insist(MonitorCall.MarkUnreachable, KeepOrRemove);
        else KeepOrRemove(new());
    }

    private void KeepOrRemove(AdmitAnswer answer)
    {
        if (lifecycle.CompleteTimeout(answer, effects))
        {
            host.Record(RemovalOutcome.Unreachable);
            host.CarryOut();
            NextRemoval();
        }
        else if (answer.Superseded) Complete(answer);
        else Insist(MonitorCall.Remove, Complete);
    }

    private void Complete(AdmitAnswer answer)
    {
        if (answer.Superseded)
        {
            host.Record(RemovalOutcome.Superseded);
            host.Deactivate();
            return;
        }

        lifecycle.CompleteRemoval(answer.Frameworks, effects);
        host.Record(RemovalOutcome.Removed);
        host.Forget();
        Insist(MonitorCall.LeaveAllocator, _ => NextRemoval());
    }
}

internal enum MonitorCall { Await, Reaffirm, QueueRemoval, MarkUnreachable, Remove, LeaveAllocator }

internal enum RemovalOutcome { Unreachable, Removed, Superseded }

/// <summary>The transport of a <see cref="SlaveMonitor"/>, in a grain or in the simulator.</summary>
internal interface ISlaveMonitorHost
{
    /// <summary>Answers later, with null if the call has failed. An activation that has ended gets no answer.</summary>
    void Call(MonitorCall call, Action<AdmitAnswer?> answered);

    void Retry(Action again);

    /// <summary>Does nothing without a session.</summary>
    void Ping();

    void CarryOut();

    void ReportLedger();

    void BeginRemoval(string reason);

    void Record(RemovalOutcome outcome);

    /// <summary>Tells the frameworks of the removal, and closes the agent's session.</summary>
    void Forget();

    void Deactivate();
}
