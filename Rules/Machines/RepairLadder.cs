namespace MesosOrleans.Machines;

/// <summary>
/// Takes a sick machine through drain, the operator's actions in order, probation, and last a person. It changes only outages that it
/// began. An action counts as tried once it is stored, so the ladder never repeats one, whatever became of it.
/// </summary>
internal sealed class RepairLadder(MachineTable table, MachineSettings settings, ActionRules actions, MachineVolumes volumes)
{
    public const string Name = "repair";

    /// <summary>A machine that falls sick again within this time goes on with the next action.</summary>
    private static readonly TimeSpan RelapseWindow = TimeSpan.FromDays(1);

    /// <summary>An observation is dated on arrival, so it can be this much older than it seems.</summary>
    private static readonly TimeSpan TransitTime = TimeSpan.FromSeconds(5);

    private string? _storm;
    private string? _recovery;
    private string? _exempt;

    public string? Stopped => Paused ?? _storm;

    private string? Paused => table.State.Ledger.RepairPausedBy is { } by ? $"repair was paused by {by}" : null;

    /// <summary>Decides for this round whether repair must hold back.</summary>
    public void Assess()
    {
        var sick = table.Records.Count(record => record.Error() is not null);
        var limit = settings.MaxSick.Of(table.Fleet.Count());
        _storm = sick > limit && settings.Repair != RepairMode.Off
            ? $"{sick} machines are sick, and --repair_max_sick allows {limit}"
            : null;
        _recovery = table.Awaited is { } agent ? $"the masters are waiting for agent {agent.Id()}" : null;
        _exempt = table.Records.FirstOrDefault(record => record.Outage is { Owner: OutageOwner.Repair })?.Name;
    }

    /// <summary>Why repair may not take out, drain or act on the machine now, or null.</summary>
    public string? Hold(string name) => Paused ?? _recovery ?? (_exempt is null || _exempt == name ? null : _storm);

    /// <summary>Takes sick machines out, and explains in <paramref name="notes"/> why the others stay in service.</summary>
    public void Admit(MachineBudget budget, Dictionary<string, string> notes)
    {
        foreach (var record in table.Records.Where(record => record.Outage is null && record.Error() is not null))
        {
            var (name, agents) = (record.Name, table.Survey.ByMachine[record.Name]);
            var obstacle = settings.Repair == RepairMode.Off ? "repair is off"
                : budget.Out.Contains(name) || agents.Any(agent => table.Survey.Orders.Deactivated.Contains(agent.Id()))
                    ? "repair leaves it to the operator who took it out"
                : Hold(name) ?? budget.Obstacle(name);
            if (obstacle is not null)
            {
                notes[name] = settings.Repair == RepairMode.Report ? $"--repair=act would leave it in service: {obstacle}" : obstacle;
                continue;
            }

            budget.Take(name);
            _exempt ??= name;
            var tried = table.Now - record.ForgivenAt < RelapseWindow ? record.RepairsTried : 0;
            if (settings.Repair == RepairMode.Report)
            {
                var next = settings.RepairActions.ElementAtOrDefault(tried);
                next = next is not null && settings.DestructiveActions.Contains(next) && volumes.Doubt(name) is not null ? null : next;
                notes[name] = $"--repair=act would drain it and {(next is null ? "leave it to a person" : $"run action '{next}'")}";
                continue;
            }

            table.Put(record with { RepairsTried = tried });
            table.BeginDrain(name, new()
            {
                Owner = OutageOwner.Repair,
                By = Name,
                Reason = record.Error()!.Describe(),
                DrainTimeout = settings.DrainTimeout,
                Probation = settings.Probation,
                // A drained machine has no tasks that could clear it of failing them.
                Accusers = [.. record.Errors().Select(seen => seen.Monitor).Where(monitor => monitor != FailingMachines.Monitor)],
                MayHaveVolumes = volumes.Doubt(name) is not null,
            });
        }
    }

    /// <summary>Ends a repair that has lost its grounds before its next action.</summary>
    public bool TryWithdraw(string name, Outage outage)
    {
        if (settings.Repair != RepairMode.Act && outage.Run is null)
        {
            table.Release(name, OutageOwner.Repair, Name, "--repair is no longer act");
        }
        else if (settings.Repair != RepairMode.Act)
        {
            GiveUp(name, outage, "--repair is no longer act");
        }
        else if (table[name].Error() is null && actions.Absence(name, outage) is null && outage.Run?.Outcome != ActionOutcome.Failed)
        {
            actions.BeginProbation(name, outage, "no monitor reports an error any more");
        }

        return !ReferenceEquals(table[name].Outage, outage);
    }

    public void Advance(string name, Outage outage)
    {
        switch (outage.State)
        {
            case MachineState.Drained:
                Climb(name, outage);
                break;
            case MachineState.Acting when actions.Result(name, outage) is var (ended, message):
                if (ended.Run!.Outcome == ActionOutcome.Failed)
                {
                    Escalate(name, ended, message);
                }
                else if (ended.Run is { Outcome: ActionOutcome.Unknown, Order.Incarnation: null } && table.Now < outage.Deadline)
                {
                    table.Explain(name, $"action '{ended.Run.Order.Action}' may still be running on another silo");
                }
                else
                {
                    actions.BeginProbation(name, ended, message);
                }

                break;
            case MachineState.Probation:
                Probate(name, outage);
                break;
        }
    }

    private void Climb(string name, Outage outage)
    {
        var (tried, agents) = (table[name].RepairsTried, table.Survey.ByMachine[name]);
        var isDue = table.Now >= outage.Deadline;
        if (settings.RepairActions.IsEmpty && !isDue)
        {
            table.Explain(name, "waiting for it to recover, because --repair_actions is empty");
        }
        else if (settings.RepairActions.ElementAtOrDefault(tried) is not { } action)
        {
            GiveUp(name, outage, "no repair action is left");
        }
        else if (settings.DestructiveActions.Contains(action) && VolumeDoubt(name, outage) is { } doubt)
        {
            GiveUp(name, outage, $"action '{action}' could erase persistent volumes ({doubt})");
        }
        else if (actions.TryStart(name, outage, action))
        {
            table.Put(table[name] with { RepairsTried = tried + 1 });
        }
        else if (!agents.Any(agent => agent.IsConnected() || (agent.Presence == AgentPresence.Disconnected && !isDue)))
        {
            // One missed ping must not lead to a harsher action, so a disconnected agent first has to time out.
            table.Put(table[name] with { RepairsTried = tried + 1 });
            Escalate(name, outage, $"skipped action '{action}', which needs a connected agent");
        }
        else if (isDue)
        {
            // A misspelt action must not lead to a harsher one.
            GiveUp(name, outage, $"neither its agent nor the silo has action '{action}'");
        }
    }

    // An agent that comes back empty during a repair may only have failed to mount its disk.
    private string? VolumeDoubt(string name, Outage outage) =>
        volumes.Doubt(name) ?? (outage.MayHaveVolumes ? "the machine may have had some when the repair began" : null);

    private void Probate(string name, Outage outage)
    {
        if (actions.Probate(name, outage) is not { } problem)
        {
            return;
        }

        var (isDue, isBack) = (table.Now >= outage.Deadline, actions.Absence(name, outage) is null);
        if (outage.Run is null && table[name].Error() is not null)
        {
            table.BeginDrain(name, outage);
        }
        else if (isDue ? !isBack || table[name].Error() is not null : isBack && IsStillSick(name, outage))
        {
            Escalate(name, outage, $"failed probation: {problem}");
        }
        else if (isDue)
        {
            GiveUp(name, outage, problem);
        }
    }

    // Errors are expected while a machine restarts, so only one that is seen well after its return counts.
    private bool IsStillSick(string name, Outage outage) =>
        table[name].Errors().Any(seen => seen.At > table[name].Outage!.BackSince + outage.Probation + TransitTime);

    private void Escalate(string name, Outage outage, string message) =>
        table.Enter(name, outage, MachineState.Drained, message, settings.ActionTimeout);

    private void GiveUp(string name, Outage outage, string why) =>
        table.Enter(name, outage, MachineState.Failed, $"{why}: repair it by hand, then undrain it");
}
