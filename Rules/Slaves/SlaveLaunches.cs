using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Slaves;

/// <summary>Uses up the offers of one ACCEPT, and launches its tasks (rules 8.3 to 8.9).</summary>
internal readonly struct SlaveLaunches(SlaveMachine slave, SlaveLedger ledger, Func<Guid> newUuid)
{
    public void Accept(FrameworkInfo framework, FrameworkCall.Accept accept, double now, SlaveEffects effects)
    {
        var id = framework.Id!.Value;
        var error = OffersError(id, accept);
        Resources left = default;
        FrameworkRole? holder = null;
        foreach (var offer in accept.OfferIds)
        {
            // An offer of somebody else is not touched (better on purpose than rule 8.4).
            if (ledger.HolderOf(offer) is { } its && its.FrameworkId == id)
            {
                holder = its;
                left += ledger.Take(offer);
            }
        }

        var tasks = accept.Tasks.AsSpan();
        var operations = accept.Operations.AsSpan();
        Resources converted = default;
        while (!tasks.IsEmpty || !operations.IsEmpty)
        {
            if (operations is [var next, ..] && (tasks.IsEmpty || next.TasksBefore <= accept.Tasks.Length - tasks.Length))
            {
                converted += slave.Operations.Accept(new(next.Uuid, id, next.Operation), error, ref left, now, effects);
                operations = operations[1..];
                continue;
            }

            var together = 1;
            while (together < tasks.Length && tasks[0].Group is { } group && tasks[together].Group == group)
            {
                together++;
            }

            Launch(framework, tasks[..together], accept, error, ref left, now, effects);
            tasks = tasks[together..];
        }

        if (error is null && holder is { } refusing && accept.Filters is { } filters)
        {
            // What an operation has made comes back without a filter.
            ledger.Refuse(refusing, converted.IsEmpty ? left : left - left.Intersect(converted), filters.RefuseSeconds, accept.Revives);
        }
    }

    /// <summary>Launches one task, or a group: all of it or nothing.</summary>
    private void Launch(
        FrameworkInfo framework, ReadOnlySpan<TaskInfo> tasks, FrameworkCall.Accept accept, string? error, ref Resources left,
        double now, SlaveEffects effects)
    {
        var id = framework.Id!.Value;
        var twin = TwinOf(id, tasks);
        // An accept of an earlier session may be a repeat, whose task has run and ended meanwhile. That end must not become TASK_LOST.
        var mayBeRepeat = accept.SlaveEpoch != slave.Epoch;
        if (twin is not null && (mayBeRepeat || !twin.State.IsTerminal()))
        {
            // A framework grain that does not know its tasks yet. The one that has the ID goes on, and is what is told of.
            effects.Facts.Add((id, slave.List(id)));
            return;
        }

        var (first, running) = (tasks[0], RunningExecutor(id, tasks[0]));
        var refusal = error is not null ? $"Task launched with invalid offers: {error}"
            : twin is not null ? $"Task has duplicate ID: {twin.TaskId}; the end of the task that had it is not acknowledged"
            : slave.IsRunByMesos && LaunchValidation.RefuseLimits(tasks) is { } unsupported ? unsupported
            : first.Group is null ? LaunchValidation.Judge(new LaunchRequest(framework, first, left, slave.Info, running))
            : GroupValidation.Judge(framework, tasks, left, slave.Info, running);
        refusal ??= slave.IsRunByMesos ? RefuseForMesos(framework, tasks) : null;
        refusal ??= RefuseSetups(framework, tasks);
        refusal ??= Authorization.GatedLaunches.Admit(
            ref tasks, framework, slave.Grants, slave.Info, slave.Allowance, slave.Teams, slave.TeamAllowances);
        if (refusal is null)
        {
            refusal = Security.SecretLaunches.Attach(ref tasks, framework, slave.Secrets, !slave.IsRunByMesos, newUuid);
            effects.RefusedForSecrets += refusal is null ? 0 : tasks.Length;
        }

        if (refusal is not null)
        {
            var reason = error is not null ? TaskStatusReason.InvalidOffers
                : first.Group is null ? TaskStatusReason.TaskInvalid : TaskStatusReason.TaskGroupInvalid;
            foreach (var task in tasks)
            {
                var update = slave.Work.Lost(id, task.TaskId, refusal, reason, now);
                effects.Facts.Add((id, new SlaveFact.LaunchRefused(accept.SlaveEpoch, update)));
            }

            return;
        }

        foreach (var task in tasks)
        {
            left -= task.Resources.NonShared;
            ledger.Use(FrameworkRole.Of(id, task.Role), task.Resources);
            slave.Work.Tasks.Add(TaskSummary.Of(id, task), FormerEndOf(accept, task.TaskId));
        }

        var startsExecutor = first.Executor is not null && running is null;
        if (startsExecutor)
        {
            left -= first.Executor!.Resources.NonShared;
            ledger.Use(FrameworkRole.Of(id, first.Executor.Role), first.Executor.Resources);
            slave.Work.Executors.Add(first.Executor);
        }

        effects.Commands.Add(new AgentCommand.Launch(framework, tasks[0], startsExecutor) { Others = [.. tasks[1..]] });
    }

    /// <summary>
    /// What is here already with the ID of one of the tasks: one that runs, if there is any, since that must not be told to be lost.
    /// </summary>
    private TaskSummary? TwinOf(FrameworkId framework, ReadOnlySpan<TaskInfo> tasks)
    {
        TaskSummary? twin = null;
        foreach (var task in tasks)
        {
            if (slave.Work.Tasks.TryGet(framework, task.TaskId, out var known) && twin?.State.IsTerminal() != false)
            {
                twin = known.Task;
            }
        }

        return twin;
    }

    private static string? RefuseForMesos(FrameworkInfo framework, ReadOnlySpan<TaskInfo> tasks) =>
        Routing.RouteLabels.UsesOf(framework, tasks[0]) is [_, ..]
            ? "The task uses another service, and an agent of Apache Mesos has no router"
            : GroupValidation.RefuseNested(framework, tasks);

    /// <summary>A setup names volumes and services, and only the service scheduler checks whose those are.</summary>
    private string? RefuseSetups(FrameworkInfo framework, ReadOnlySpan<TaskInfo> tasks)
    {
        foreach (var task in tasks)
        {
            if (task.Setup is null) continue;
            if (!Authentication.WorkOwner.IsShared(framework)) return "Only services and jobs can have files, templates and mounts";
            if (task.Setup.IsRequired && slave.IsRunByMesos)
            {
                return "An agent of Apache Mesos cannot give a task files, templates, mounts, group names or relative uses";
            }
        }

        return null;
    }

    private static Guid? FormerEndOf(FrameworkCall.Accept accept, TaskId task)
    {
        foreach (var end in accept.FormerEnds.IsDefault ? [] : accept.FormerEnds)
        {
            if (end.TaskId == task)
            {
                return end.Uuid;
            }
        }

        return null;
    }

    private string? OffersError(FrameworkId framework, FrameworkCall.Accept accept)
    {
        if (slave.Removing || !slave.Connected || accept.SlaveEpoch != slave.Epoch)
        {
            return $"Offer {accept.OfferIds[0]} is no longer valid";
        }

        for (var i = 0; i < accept.OfferIds.Length; i++)
        {
            var offer = accept.OfferIds[i];
            if (ledger.HolderOf(offer)?.FrameworkId is not { } owner)
            {
                return $"Offer {offer} is no longer valid";
            }

            if (owner != framework)
            {
                return $"Offer {offer} has invalid framework {owner} while framework {framework} is expected";
            }

            if (accept.OfferIds.IndexOf(offer) < i)
            {
                return $"Duplicate offer {offer} in offer list";
            }
        }

        return null;
    }

    private ExecutorInfo? RunningExecutor(FrameworkId framework, TaskInfo task) =>
        task.Executor is not null && slave.Work.Executors.TryGet(framework, task.Executor.ExecutorId, out var running) ? running : null;
}
