using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Scheduling;

/// <summary>What the user says: it enters the ledger, and goes to the masters with the session that stands.</summary>
internal sealed partial class SchedulerSession
{
    public void Add(SchedulerCall call)
    {
        lock (_gate)
        {
            if (_session is null)
            {
                _early.Enqueue(call);
            }
            else
            {
                _session.Outgoing.Add(call);
            }
        }
    }

    public void Accept(ImmutableArray<OfferId> offers, ImmutableArray<TaskInfo> tasks, Filters filters)
    {
        lock (_gate)
        {
            var fresh = ImmutableArray.CreateBuilder<TaskInfo>(tasks.Length);
            foreach (var task in tasks)
            {
                if (_ledger.Launch(Info.Id!.Value, task))
                {
                    fresh.Add(task);
                    _launches.Begin(Info.Id.Value, task.TaskId);
                }
                else
                {
                    _events.Writer.TryWrite(new SchedulerEvent.TaskUpdated(Refused(task)));
                }
            }

            var launched = fresh.DrainToImmutable();
            Add(new SchedulerCall.Accept(offers, launched, filters) { FormerEnds = _ledger.FormerEnds(launched) });
        }
    }

    public void Acknowledge(StatusUpdate update)
    {
        lock (_gate)
        {
            _ledger.Acknowledge(update.Uuid);
            var call = new SchedulerCall.Acknowledge(update.Status.TaskId, update.SlaveId, update.Uuid);
            if (_session is { } session)
            {
                session.Outgoing.Hold(call);
            }
            else
            {
                _early.Enqueue(call);
            }
        }
    }

    public void Answer(InverseOffer offer, bool isAccepted, Filters? filters)
    {
        ArgumentNullException.ThrowIfNull(offer);
        lock (_gate)
        {
            // Otherwise the inverse offer ended with an earlier session, and this one may be with a silo that cannot read the call.
            if (_hasInverseOffers)
            {
                Add(new SchedulerCall.AnswerInverseOffers([offer.Id], isAccepted, filters ?? Filters.Default));
            }
        }
    }

    public void Kill(TaskId task, KillPolicy? policy)
    {
        lock (_gate)
        {
            Add(new SchedulerCall.Kill(task, _ledger.SlaveOf(task), policy));
        }
    }

    /// <summary>A word of this side, about a task that never left it; marked as reconciliation, since the task that has the ID goes on.</summary>
    private StatusUpdate Refused(TaskInfo twin) => new()
    {
        FrameworkId = Info.Id!.Value,
        Uuid = Guid.NewGuid(),
        Status = new TaskStatus
        {
            TaskId = twin.TaskId,
            State = TaskState.Lost,
            Message = $"Task has duplicate ID: {twin.TaskId}; the unfinished task that has it goes on",
            Timestamp = _time.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0,
            IsReconciliation = true,
        },
    };
}
