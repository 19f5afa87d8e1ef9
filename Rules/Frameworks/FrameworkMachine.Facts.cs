using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;

namespace MesosOrleans.Frameworks;

/// <summary>What slaves tell: offers, rescinds, updates, the whole list of tasks, their own end.</summary>
public sealed partial class FrameworkMachine
{
    /// <summary>Takes in what one slave tells, in order.</summary>
    /// <param name="slave">Which.</param>
    /// <param name="seen">The newest epoch of the framework that the slave has seen.</param>
    /// <param name="facts">In order.</param>
    /// <param name="now">Seconds since 1970.</param>
    /// <param name="effects">Filled.</param>
    public void Report(SlaveId slave, long seen, ReadOnlySpan<SlaveFact> facts, double now, FrameworkEffects effects)
    {
        var offers = new List<Offer>();
        var (asks, hasAsked) = (false, false);
        foreach (var fact in facts)
        {
            hasAsked |= Search is not null && MayPredateSearch(fact) && AskOnce(slave, effects);
            asks |= fact is SlaveFact.Offered offered && HasMissedRegistration(slave, offered.Offer.SlaveEpoch, offers, effects);
            switch (fact)
            {
                case SlaveFact.Offered { Offer: var offer } when Active && _slaveSessions.IsNewest(slave, offer.SlaveEpoch):
                    _offers.Set(offer.Id, slave, offer);
                    offers.Add(offer);
                    break;
                case SlaveFact.Offered { Offer: var offer }:
                    Return(offer, effects);
                    break;
                case SlaveFact.Rescinded { OfferId: var offer }:
                    Rescind(offer, offers, effects);
                    break;
                case SlaveFact.OffersStand stand when _slaveSessions.IsNewest(slave, stand.SlaveEpoch):
                    _unreminded.Remove(slave);
                    Compare(slave, stand, offers, effects);
                    break;
                case SlaveFact.TaskUpdated { Update: var update } when seen >= _firstEpoch && IsComplete(slave, update.Status.IsReconciliation):
                    UpdateOrRemind(update, effects);
                    break;
                case SlaveFact.TaskUpdated:
                    // Perhaps of long ago; if not, the slave's answer has it, and until then nothing that came after it is told. One that was asked before may not have got the question.
                    _listed.Remove(slave);
                    _unlisted.Add(slave);
                    asks = true;
                    break;
                case SlaveFact.LaunchRefused refused:
                    Refuse(slave, refused, effects);
                    break;
                case SlaveFact.TasksListed listed when Counts(slave, listed, ref asks):
                    List(slave, listed, now, effects);
                    Operations.List(slave, listed, effects);
                    break;
                case SlaveFact.OperationUpdated operation:
                    Operations.Update(slave, operation.Record, effects);
                    break;
                case SlaveFact.History history:
                    Recall(history.Tasks);
                    break;
                case SlaveFact.Message message:
                    effects.Events.Add(new SchedulerEvent.MessageReceived(slave, message.ExecutorId, message.Data));
                    break;
                case SlaveFact.ExecutorLost executor:
                    effects.Events.Add(new SchedulerEvent.ExecutorLost(slave, executor.ExecutorId, executor.Status));
                    break;
                case SlaveFact.SlaveLost { UnreachableSince: not null } outage:
                    // The report may be old. If it is not, the slave answers the question with Receipt.Unreachable.
                    _reportedOutages[slave] = outage;
                    asks = true;
                    break;
                case SlaveFact.SlaveLost lost:
                    // A partition-aware framework would otherwise wait for the tasks of a DOWN machine as if they were unreachable.
                    if (lost.ByOperator || (lost.IsMachineDown && _isPartitionAware))
                    {
                        _removedByOperator.Add(slave);
                    }

                    if (lost.Last is { } last && !_listed.Contains(slave))
                    {
                        Inherit(last, effects);
                    }

                    SlaveLost(slave, $"Slave {lost.Hostname} removed", now, effects);
                    effects.Events.Add(new SchedulerEvent.SlaveLost(slave));
                    break;
            }
        }

        if (asks && !hasAsked)
        {
            effects.Calls.Add((slave, new FrameworkCall.ListTasks(KeepsOffers: true)));
        }

        offers.RemoveAll(offer => !_offers.ContainsKey(offer.Id));
        if (offers.Count > 0)
        {
            effects.Events.Add(new SchedulerEvent.OffersMade([.. offers]));
        }
    }

    /// <summary>Once the search is complete, the known tasks on a slave that it did not find were all launched by this machine.</summary>
    private bool MayPredateSearch(SlaveFact fact) => fact is SlaveFact.TasksListed
        || (fact is SlaveFact.TaskUpdated updated && (IsSearching || !_tasks.ContainsKey(updated.Update.Status.TaskId)));

    /// <summary>An offer may be the first news of a session. It ends the older offers. True if the slave must list the rest.</summary>
    private bool HasMissedRegistration(SlaveId slave, Epoch session, List<Offer> unsent, FrameworkEffects effects)
    {
        if (session.Number <= _slaveSessions.NewestOf(slave) || !(_slaveSessions.Knows(slave) || _outages.ContainsKey(slave)))
        {
            return false;
        }

        foreach (var offer in _offers.Of(slave))
        {
            Rescind(offer.Id, unsent, effects);
        }

        return OldestSession(slave) < session.Number;
    }

    /// <summary>Ended tasks that this machine does not know: it is new. Of an ID that it knows, it knows more.</summary>
    private void Recall(ImmutableArray<TaskSummary> ended)
    {
        foreach (var task in ended)
        {
            if (!_tasks.ContainsKey(task.TaskId) && !_ends.ContainsKey(task.TaskId))
            {
                Complete(task, Guid.Empty);
            }
        }
    }

    /// <summary>
    /// Whether a list counts. One that has nothing to be compared with may be as old as its silo has stood still: then it counts
    /// only if the slave had heard of this machine, and answers. An empty list is not worth the question.
    /// </summary>
    /// <param name="slave">Which.</param>
    /// <param name="listed">What it says.</param>
    /// <param name="asks">Set if the slave is to be asked (again).</param>
    private bool Counts(SlaveId slave, SlaveFact.TasksListed listed, ref bool asks)
    {
        var isAwaited = _unlisted.Contains(slave) || (!_slaveSessions.Knows(slave) && !listed.Tasks.IsEmpty);
        if (_slaveSessions.IsNewest(slave, listed.SlaveEpoch) && (listed.Seen >= _firstEpoch || !isAwaited))
        {
            return true;
        }

        if (isAwaited)
        {
            _unlisted.Add(slave);
            asks = true;
        }

        return false;
    }

    /// <summary>
    /// False: this machine is newer than what the slave has told before. Its list, which is on its way, has all updates that were not acknowledged, from the first; one of them alone would come before those.
    /// A slave that was removed before has no list to send, and a former activation of it may speak still.
    /// </summary>
    private bool IsComplete(SlaveId slave, bool isAnswer) =>
        _listed.Contains(slave)
        || (Revives > 0 && !_unlisted.Contains(slave) && !_outages.ContainsKey(slave) && (isAnswer || _slaveSessions.Knows(slave)));

    /// <summary>What is out for the slave and not known here goes back; what is known here and not out is no more.</summary>
    private void Compare(SlaveId slave, SlaveFact.OffersStand stand, List<Offer> unsent, FrameworkEffects effects)
    {
        if (stand.OfferIds.RemoveAll(_offers.ContainsKey) is { IsEmpty: false } unknown)
        {
            effects.Calls.Add((slave, new FrameworkCall.Accept(stand.SlaveEpoch, unknown, [], null)));
        }

        foreach (var offer in _offers.Of(slave).Where(offer => !stand.OfferIds.Contains(offer.Id)))
        {
            Rescind(offer.Id, unsent, effects);
        }
    }

    private void Rescind(OfferId id, List<Offer> unsent, FrameworkEffects effects)
    {
        if (_offers.Remove(id, out _) && unsent.RemoveAll(offer => offer.Id == id) == 0)
        {
            effects.Events.Add(new SchedulerEvent.OfferRescinded(id));
        }
    }

    private Offer[] RescindOf(SlaveId slave, Epoch except, FrameworkEffects effects)
    {
        Offer[] rescinded = [.. _offers.Of(slave).Where(offer => offer.SlaveEpoch != except)];
        foreach (var offer in rescinded)
        {
            _offers.Remove(offer.Id, out _);
            effects.Events.Add(new SchedulerEvent.OfferRescinded(offer.Id));
        }

        return rescinded;
    }

    private void UpdateOrRemind(StatusUpdate update, FrameworkEffects effects)
    {
        if (_unacknowledged.ContainsKey(update.Uuid))
        {
            Remind(update, effects);
        }
        else
        {
            Update(update, effects);
        }
    }

    private void Update(StatusUpdate update, FrameworkEffects effects)
    {
        var task = update.Status.TaskId;
        if (update.Status.IsReconciliation)
        {
            // An answer, which nobody waits for; the words of a task that is known here by now are its own.
            if (!_tasks.ContainsKey(task) && KnownEnd(task) is null)
            {
                effects.Events.Add(new SchedulerEvent.TaskUpdated(update));
            }

            return;
        }

        var elsewhere = _tasks.TryGetValue(task, out var entry) && entry.Task.SlaveId != update.SlaveId;
        var ended = entry is null ? _ends.ContainsKey(task) : elsewhere || IsFormerEnd(update);
        if (ended && !_unacknowledged.ContainsKey(update.Uuid))
        {
            // Its end was told already, or it is not the task that has the ID now; the slave need not wait for more. Who has no scheduler yet cannot know that: the ID may be another task's by now.
            if (Revives > 0)
            {
                effects.Overrulings.Add((update.SlaveId!.Value, new FrameworkCall.Acknowledge(task, update.Uuid)));
            }

            return;
        }

        Enter(update, true, effects);
    }

    /// <summary>A refused task that is not here any more was told lost, or will be when its scheduler subscribes with it; the ID may be another's by now.</summary>
    private void Refuse(SlaveId slave, SlaveFact.LaunchRefused refused, FrameworkEffects effects)
    {
        if (_tasks.TryGetValue(refused.Update.Status.TaskId, out var entry)
            && entry.Task.SlaveId == slave
            && entry.SlaveEpoch == refused.SlaveEpoch)
        {
            Enter(refused.Update, false, effects);
        }
    }

    /// <summary>The end of a task that had the ID before, which its slave has not yet heard to be acknowledged.</summary>
    private bool IsFormerEnd(StatusUpdate update) => _knownEnds.Contains((update.Status.TaskId, update.Uuid));

    /// <summary>The slave's word counts more than what a scheduler brought; what it waits with comes as an update.</summary>
    private static void Correct(Entry entry, TaskSummary shown, FrameworkEffects effects)
    {
        if (shown.State != entry.Task.State && !shown.State.IsTerminal() && entry.Task.State != TaskState.Unreachable)
        {
            effects.Moves.Add((entry.Task.State, shown));
            entry.Task = shown;
        }
    }

    private void List(SlaveId slave, SlaveFact.TasksListed listed, double now, FrameworkEffects effects)
    {
        _listed.Add(slave);
        var isBack = EndOutage(slave);
        foreach (var offer in RescindOf(slave, listed.SlaveEpoch, effects))
        {
            // An activation that counts no more, and does not know that yet, may have listed; then the one that counts has the offer out still.
            Return(offer, effects);
        }

        var shown = new HashSet<TaskId>();
        var unanswered = _reconcilesFoundTasks ? listed.Tasks.RemoveAll(task => _tasks.ContainsKey(task.TaskId)) : [];
        var former = listed.Pending.Where(IsFormerEnd).Select(update => update.Status.TaskId).ToHashSet();
        foreach (var task in listed.Tasks.Where(task => !former.Contains(task.TaskId)))
        {
            shown.Add(task.TaskId);
            if (_tasks.TryGetValue(task.TaskId, out var entry) && entry.Task.SlaveId == slave)
            {
                (entry.SlaveEpoch, entry.HasArrived) = (listed.SlaveEpoch, true);
                isBack |= entry.Task.State == TaskState.Unreachable;
                Correct(entry, task, effects);
            }
            else if (task.State.IsTerminal())
            {
                // Its last update is among those that wait.
                if (_completed.TryAdd(task.TaskId, task))
                {
                    Ends.Add(task);
                }
            }
            else if (entry is not null || _ends.ContainsKey(task.TaskId))
            {
                // It was told lost, and lives: it must not. Perhaps its ID is in use elsewhere by now.
                if (Revives > 0)
                {
                    effects.Overrulings.Add((slave, new FrameworkCall.Kill(task.TaskId)));
                }
            }
            else
            {
                Add(task, listed.SlaveEpoch, effects).HasArrived = true;
            }
        }

        foreach (var update in listed.Pending.Where(update => !former.Contains(update.Status.TaskId) || IsFormerEnd(update)))
        {
            Update(update, effects);
        }

        foreach (var task in isBack && _isPartitionAware ? listed.Tasks : [])
        {
            if (!task.State.IsTerminal() && _tasks.TryGetValue(task.TaskId, out var entry) && entry.Task.SlaveId == slave)
            {
                Resume(entry, task, now, effects);
            }
        }

        foreach (var entry in _tasks.Of(slave))
        {
            if (shown.Contains(entry.Task.TaskId))
            {
                continue;
            }

            if (entry.SlaveEpoch != listed.SlaveEpoch)
            {
                Lose(entry, "Task is unknown to the slave", TaskStatusReason.TaskUnknown, now, effects);
            }
            else if (entry.HasArrived && !entry.ReusesId)
            {
                // Its end was told, and acknowledged, by an activation that this one has taken over from.
                _tasks.Remove(entry.Task.TaskId, out _);
                effects.Moves.Add((entry.Task.State, entry.Task with { State = TaskState.Lost }));
            }
        }

        foreach (var task in unanswered)
        {
            if (_tasks.TryGetValue(task.TaskId, out var entry))
            {
                AnswerOrAsk(entry, now, effects);
            }
        }

        AnswerAsked(slave, ("Reconciliation: Task is unknown to the slave", TaskStatusReason.Reconciliation), now, effects);
    }
}
