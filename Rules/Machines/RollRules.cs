using System.IO.Enumeration;

namespace MesosOrleans.Machines;

/// <summary>Rolling maintenance: drain, action and probation for each selected machine, within the budget.</summary>
internal sealed class RollRules(MachineTable table, MachineSettings settings, ActionRules actions)
{
    private const int RollsKept = 10;

    public Roll? Last => table.State.Rolls.LastOrDefault();

    public MachineRefusal? Start(RollRequest request, string by)
    {
        if (RequestValidation.Validate(request) is { } refusal)
        {
            return refusal;
        }

        if (Last is { EndedAt: null })
        {
            return new($"roll {Last.Id} has not finished: let it finish, or cancel it", IsConflict: true);
        }

        if (request.Machines.FirstOrDefault(pattern => !Match(pattern).Any()) is { } unknown)
        {
            return RequestValidation.UnknownMachine(unknown);
        }

        var selected = request.Machines.DefaultIfEmpty("*").SelectMany(Match).Distinct()
            .Where(name => !request.Attributes.Except(table.AttributesOf(name).List.Select(pair => pair.ToString())).Any()).ToList();
        if (selected.Count == 0)
        {
            return new($"no selected machine has the attributes {string.Join(", ", request.Attributes)}: check the agents' --attributes");
        }

        if (selected.Find(name => !table.Survey.HasAction(name, request.Action)) is { } lacking)
        {
            return new($"machine '{lacking}' reports no action '{request.Action}': "
                + "put a program of that name in its agent's --actions_dir, or in --silo_actions_dir");
        }

        var roll = new Roll { Id = (Last?.Id ?? 0) + 1, Request = request, By = by, StartedAt = table.Now, Pending = [.. selected] };
        table.Put([.. table.State.Rolls.TakeLast(RollsKept - 1), roll]);
        return null;
    }

    public MachineRefusal? Command(MachinesCommand command, string by)
    {
        if (Last is not { EndedAt: null } roll)
        {
            return new("no roll is under way: start one with 'mesos maintenance roll'", IsConflict: true);
        }

        Put(command switch
        {
            MachinesCommand.PauseRoll => roll with { State = RollState.Paused, Detail = $"paused by {by}" },
            MachinesCommand.ResumeRoll => roll with { State = RollState.Running, Detail = null },
            _ => roll with { State = RollState.Cancelled, Detail = $"cancelled by {by}", EndedAt = table.Now },
        });
        foreach (var name in roll.Active)
        {
            switch (command, table[name].Outage)
            {
                case (MachinesCommand.CancelRoll, { Owner: OutageOwner.Roll, Run: null }):
                    table.Release(name, OutageOwner.Roll, by, $"roll {roll.Id} was cancelled");
                    break;
                case (MachinesCommand.ResumeRoll, { Owner: OutageOwner.Roll, State: MachineState.Failed } outage):
                    Retry(name, outage, by);
                    break;
            }
        }

        return null;
    }

    /// <summary>Why a machine that has not begun its action must stand still, or null.</summary>
    public string? Hold() => Last is { State: RollState.Running } ? null : "waiting for the roll to be resumed";

    public void Advance(string name, Outage outage)
    {
        switch (outage.State)
        {
            case MachineState.Drained:
                if (!actions.TryStart(name, outage, outage.Action!) && table.Now >= outage.Deadline)
                {
                    table.Enter(name, outage, MachineState.Failed, $"no agent could run action '{outage.Action}'");
                }

                break;
            case MachineState.Acting when actions.Result(name, outage) is var (ended, message):
                // An action that restarts the agent may be killed with it. The expected restart then stands for its exit code.
                if (ended is { Run.Outcome: ActionOutcome.Succeeded }
                    or { Run.Outcome: ActionOutcome.Unknown, Expect: not ActionProof.None })
                {
                    actions.BeginProbation(name, ended, message);
                }
                else
                {
                    table.Enter(name, ended, MachineState.Failed, message);
                }

                break;
            case MachineState.Probation:
                if (actions.Probate(name, outage) is { } problem && table.Now >= outage.Deadline)
                {
                    table.Enter(name, outage, MachineState.Failed, $"the probation timed out: {problem}");
                }
                else if (table[name].Outage is null && Last is { } roll && roll.Active.Contains(name))
                {
                    Put(roll with { Active = roll.Active.Remove(name), Done = roll.Done.Add(name) });
                }

                break;
        }
    }

    /// <summary>Stops the roll at a failure, and skips machines that an operator has taken from it.</summary>
    public void Review()
    {
        foreach (var name in Last?.Active ?? [])
        {
            if (table[name].Outage is not { Owner: OutageOwner.Roll } outage)
            {
                Put(Last! with { Active = Last.Active.Remove(name), Skipped = Last.Skipped.Add(name) });
            }
            else if (outage.State == MachineState.Failed && Last!.State is RollState.Running or RollState.Paused)
            {
                Put(Last with { State = RollState.Failed, Detail = $"{name}: {outage.Detail}" });
            }
        }
    }

    public void Admit(MachineBudget budget)
    {
        if (Last is not { State: RollState.Running } roll)
        {
            return;
        }

        string? waitsFor = null;
        var admitted = new List<string>();
        foreach (var name in roll.Pending.TakeWhile(_ => roll.Active.Length + admitted.Count < (roll.Request.Parallel ?? int.MaxValue)))
        {
            var isTaken = table[name].Outage is not null || budget.Out.Contains(name);
            if ((isTaken ? $"waiting for {name}, which is out for another reason" : budget.Obstacle(name)) is { } obstacle)
            {
                waitsFor ??= obstacle;
                continue;
            }

            budget.Take(name);
            admitted.Add(name);
            table.BeginDrain(name, OutageOf(roll));
        }

        if (admitted.Count > 0)
        {
            Put(roll with { Pending = [.. roll.Pending.Except(admitted)], Active = roll.Active.AddRange(admitted), Detail = null });
        }
        else if (roll is { Active.IsEmpty: true, Pending.IsEmpty: true })
        {
            Put(roll with { State = RollState.Done, EndedAt = table.Now, Detail = null });
        }
        else if (roll.Active.IsEmpty)
        {
            Put(roll with { Detail = waitsFor }, isDurable: false);
        }
    }

    private Outage OutageOf(Roll roll) => new()
    {
        Owner = OutageOwner.Roll,
        By = roll.By,
        Reason = $"roll {roll.Id}: {roll.Request.Reason ?? roll.Request.Action}",
        DrainTimeout = RequestValidation.Duration(roll.Request.TimeoutSeconds) ?? settings.DrainTimeout,
        Force = roll.Request.Force,
        MaxGracePeriod = RequestValidation.Duration(roll.Request.MaxGraceSeconds),
        Action = roll.Request.Action,
        Expect = roll.Request.Expect,
        Probation = RequestValidation.Duration(roll.Request.ProbationSeconds) ?? settings.Probation,
    };

    // Only an action that is known to have failed runs again.
    private void Retry(string name, Outage outage, string by)
    {
        if (outage.Run is null or { Outcome: ActionOutcome.Failed })
        {
            table.BeginDrain(name, outage with { Run = null });
        }
        else
        {
            actions.BeginProbation(name, outage, $"resumed by {by}");
        }
    }

    private IEnumerable<string> Match(string pattern) => table.Resolve(pattern) is { Machine: var name } ? [name] : table.Survey.ByMachine
        .Select(agents => agents.Key).Where(host => FileSystemName.MatchesSimpleExpression(pattern, host)).Order(StringComparer.Ordinal);

    private void Put(Roll roll, bool isDurable = true) => table.Put([.. table.State.Rolls.SkipLast(1), roll], isDurable);
}
