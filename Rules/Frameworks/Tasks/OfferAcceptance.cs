using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Reservations;
using MesosOrleans.Slaves;

namespace MesosOrleans.Frameworks;

/// <summary>Validates a scheduler's ACCEPT, and records its tasks before their slave gets them (rules 8.2 to 8.5).</summary>
internal sealed class OfferAcceptance(
    FrameworkId id, FrameworkTasks tasks, FrameworkOffers held, FrameworkOperations conversions, Func<TaskInfo, string?>? forbids)
{
    public void Accept(SchedulerCall.Accept accept, long revives, double now, FrameworkEffects effects)
    {
        tasks.Hear(accept.FormerEnds, effects);
        var offers = ImmutableArray.CreateBuilder<Offer>(accept.OfferIds.Length);
        var error = accept.OfferIds.IsEmpty ? "Task launched without offers" : null;
        foreach (var offerId in accept.OfferIds)
        {
            var isTwice = offers.Any(former => former.Id == offerId);
            var known = held.Open.Remove(offerId, out var offer);
            if (known)
            {
                offers.Add(offer!);
            }

            error ??= isTwice ? $"Task launched with invalid offers: Duplicate offer {offerId} in offer list"
                : !known ? $"Task launched with invalid offers: Offer {offerId} is no longer valid"
                : offer!.SlaveId != offers[0].SlaveId
                    ? "Task launched with invalid offers: Aggregated offers must belong to one single slave. "
                        + $"Offer {offerId} uses slave {offer.SlaveId} and slave {offers[0].SlaveId}"
                : offer.Role != offers[0].Role
                    ? "Task launched with invalid offers: Aggregated offers must be allocated to the same role. "
                        + $"Offer {offerId} uses role {offer.Role} and role {offers[0].Role}"
                    : null;
        }

        if (error is not null)
        {
            foreach (var offer in offers)
            {
                FrameworkOffers.Return(offer, effects);
            }

            conversions.Accept(accept.Operations, offers, error.Replace("Task launched", "Sent", StringComparison.Ordinal), effects);
            foreach (var task in accept.Tasks)
            {
                Refuse(task, error, TaskStatusReason.InvalidOffers, now, effects);
            }

            return;
        }

        Launch(accept, offers, revives, now, effects);
    }

    private void Launch(
        SchedulerCall.Accept accept, ImmutableArray<Offer>.Builder offers, long revives, double now, FrameworkEffects effects)
    {
        var (slave, role) = (offers[0].SlaveId, offers[0].Role);
        var sound = ImmutableArray.CreateBuilder<TaskInfo>(accept.Tasks.Length);
        var formerEnds = ImmutableArray.CreateBuilder<FormerEnd>();
        (TaskId? Group, (string Message, TaskStatusReason Reason)? Refusal) last = default;
        var operations = conversions.Accept(accept.Operations, offers, null, effects);
        List<int>? kept = operations.IsEmpty ? null : [];
        for (var index = 0; index < accept.Tasks.Length; index++)
        {
            var said = accept.Tasks[index];
            var task = said with
            {
                Role = role,
                AllocatedRole = null,
                Grant = null,
                Isolation = GroupIsolation.None,
                Executor = said.Executor is { } executor
                    ? executor with { FrameworkId = executor.FrameworkId ?? id, Role = role, AllocatedRole = null }
                    : null,
            };
            if (task.Group is null || task.Group != last.Group)
            {
                last = (task.Group, task.Group is { } group ? RefusalOf(group, accept.Tasks, slave, role) : RefusalOf(said, slave, role));
            }

            if ((FrameworkOperations.LaunchRefusal(accept.Operations, index) ?? last.Refusal) is { } refusal)
            {
                Refuse(task, refusal.Message, refusal.Reason, now, effects);
                continue;
            }

            var formerEnd = tasks.Completed.EndOf(task.TaskId) ?? Guid.Empty;
            if (formerEnd != Guid.Empty)
            {
                formerEnds.Add(new FormerEnd(task.TaskId, formerEnd));
            }

            // Recorded before the slave gets it (design, "Offers and launches").
            tasks.Add(TaskSummary.Of(id, task), offers[0].SlaveEpoch, effects).ReusesId = formerEnd != Guid.Empty;
            sound.Add(task);
            kept?.Add(index);
        }

        effects.Calls.Add((slave, new FrameworkCall.Accept(
            offers[0].SlaveEpoch, [.. offers.Select(offer => offer.Id)], sound.ToImmutable(), accept.Filters, revives)
        { FormerEnds = formerEnds.ToImmutable(), Operations = PlacedOperation.Among(operations, kept) }));
    }

    private (string Message, TaskStatusReason Reason)? RefusalOf(TaskInfo task, SlaveId slave, string role) =>
        TaskValidation.Judge(task, id, slave, tasks.Live.ContainsKey(task.TaskId)) is { } refusal ? (refusal, TaskStatusReason.TaskInvalid)
        : TaskValidation.ValidateAllocation(task, role) is { } mismatch ? (mismatch, TaskStatusReason.TaskInvalid)
        : forbids?.Invoke(task) is { } forbidden ? (forbidden, TaskStatusReason.TaskUnauthorized)
        : null;

    /// <summary>A group is refused for any of its tasks.</summary>
    private (string Message, TaskStatusReason Reason)? RefusalOf(TaskId group, ImmutableArray<TaskInfo> all, SlaveId slave, string role)
    {
        var known = new HashSet<TaskId>();
        foreach (var task in all.Where(task => task.Group == group))
        {
            if (!known.Add(task.TaskId))
            {
                return ($"Task '{task.TaskId}' is invalid: Task has duplicate ID: {task.TaskId}", TaskStatusReason.TaskGroupInvalid);
            }

            if (RefusalOf(task, slave, role) is { } refusal)
            {
                return ($"Task '{task.TaskId}' is invalid: {refusal.Message}",
                    refusal.Reason is TaskStatusReason.TaskUnauthorized
                        ? TaskStatusReason.TaskGroupUnauthorized
                        : TaskStatusReason.TaskGroupInvalid);
            }
        }

        return null;
    }

    /// <summary>Tells a refusal without touching the task that has the same ID already.</summary>
    private void Refuse(TaskInfo task, string refusal, TaskStatusReason reason, double now, FrameworkEffects effects)
    {
        var update = tasks.Lost(task.TaskId, task.SlaveId, refusal, reason, now);
        if (tasks.Live.ContainsKey(task.TaskId))
        {
            effects.Ends.Add(update.Status);
            effects.Events.Add(new SchedulerEvent.TaskUpdated(update with { Status = update.Status with { IsReconciliation = true } }));
        }
        else
        {
            tasks.Enter(update, false, effects);
        }
    }
}
