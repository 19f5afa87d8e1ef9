using System.Collections.Immutable;
using System.Text;
using MesosOrleans.Protocol;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.Services;

/// <summary>
/// The life of one volume operation. The copy keeps its old volumes until <see cref="VolumeSwitch"/> stores the new ones, so a failure at
/// any earlier point only ends the helpers, destroys the half-filled volumes and lets the copy start again.
/// </summary>
internal sealed class OperationRules(
    SchedulerState state, OperationTable operations, VolumeSwitch switches, StopGate gate, OperationDeadlines deadlines,
    StepOutcomes outcomes, JointOperations joint)
{
    /// <summary>Bounds the launches that are repeated because they have not reached their agent.</summary>
    private const int MaxLaunches = 20;

    private const int MaxReportLength = 300;

    private readonly ServiceTable _table = state.Services;

    /// <summary>An older operation on the same copy, or a backup into the same repository, which restic would find locked.</summary>
    public VolumeOperation? BlockerOf(VolumeOperation operation) =>
        operations.Active.TakeWhile(other => other.Sequence < operation.Sequence).FirstOrDefault(other => Excludes(other, operation));

    public void Advance(VolumeOperation operation)
    {
        if (operation.State != VolumeOperationState.Running)
        {
            if (deadlines.Of(operation) <= _table.Now) operations.Put(operation with { PausedAt = null, HeldAt = null });
            return;
        }

        if (operation.Steps.IsEmpty && FindFailure(operation) is null)
        {
            if (BlockerOf(operation) is not null) return;

            operation = Begin(operation);
        }

        operation = PassGate(operation);
        if (FindFailure(operation) is { } failure)
        {
            Abort(operation, VolumeOperationState.Failed, failure);
        }
        else if (operation.PausedAt is not null)
        {
            switches.StopUsers(operation);
            if (operation.Step == VolumeStep.Switch && joint.MaySwitch(operation) && switches.TrySwitch(operation)) Succeed(operation);
        }
    }

    public void Update(VolumeOperation operation, HelperTask helper, TaskStatus status)
    {
        var hasEnded = status.State.IsTerminal() || status.State == TaskState.Unreachable;
        if (operation.State != VolumeOperationState.Running)
        {
            if (hasEnded) EndIfQuiet(operation with { Helpers = operation.Helpers.Remove(helper) });
            else if (status.State != TaskState.Killing) _table.Turn.Kills.Add(status.TaskId);
        }
        else if (status.State == TaskState.Finished)
        {
            // Only the update itself has the result. It comes until it is acknowledged.
            if (!status.IsReconciliation) Finish(operation, helper, Encoding.UTF8.GetString(status.Data.AsSpan()));
        }
        else if (hasEnded)
        {
            Lose(operation, helper, status);
        }
        else if (status.State == TaskState.Running)
        {
            Progress(operation, helper, status);
        }
    }

    /// <summary>The copy stays stopped until the helpers have ended, so that none of them reads a volume in use.</summary>
    public void Abort(VolumeOperation operation, VolumeOperationState state, string message)
    {
        var helpers = operation.Helpers.RemoveAll(helper => helper.State == TaskState.Finished);
        foreach (var task in helpers.Select(helper => new TaskId(helper.Id)))
        {
            _table.Turn.Kills.Add(task);
            _table.Turn.KillReasons[task] = $"by the scheduler: {message}";
        }

        if (operation.Step == VolumeStep.Prune && state == VolumeOperationState.Failed)
        {
            state = VolumeOperationState.Succeeded;
            message = DescribeSuccess(operation with { Remark = outcomes.PruneFailed(operation, message) });
        }

        EndIfQuiet(operation with { State = state, Message = message, Helpers = helpers, StepSince = _table.Now });
    }

    /// <summary>Ends an operation that a restored backup shows as under way. It may have switched since, so nothing is destroyed.</summary>
    public void Forget(VolumeOperation operation)
    {
        // If the operation has switched, its volumes are the newer ones, however late the copy last started on the old ones.
        if (operation is { Source: { } source, Target: not null } && _table.Copies.TryGetValue(source.InstanceId, out var copy))
        {
            var stagedAt = new[] { copy.Task.StagedAt, operation.RequestedAt.AddMilliseconds(-1) }.Min();
            _table.Put(copy, copy.Record with { Task = copy.Task with { StagedAt = stagedAt } });
        }

        operations.Put(operation with
        {
            State = VolumeOperationState.Cancelled,
            Message = "The cluster was restored, so the outcome is unknown. 'mesos volumes' shows which volume the copy uses.",
            Helpers = [],
            EndedAt = _table.Now,
        });
    }

    private static bool Excludes(VolumeOperation older, VolumeOperation newer)
    {
        var one = older.Request;
        var other = newer.Request;
        if (one.NeedsOnlyRepository || other.NeedsOnlyRepository) return false;
        if (one.CopyName == other.CopyName) return true;

        // Another team could name the same repository only to hold this one's backups up.
        return one.Kind == VolumeOperationKind.Backup && other.Kind == VolumeOperationKind.Backup
            && one.Policy!.RepositoryKey == other.Policy!.RepositoryKey && older.Owner.Role == newer.Owner.Role;
    }

    private static ImmutableArray<VolumeStep> StepsOf(VolumeRequest request, CopyState? copy) => request.Kind switch
    {
        VolumeOperationKind.Export => [VolumeStep.Export],
        VolumeOperationKind.Import => [VolumeStep.Import, VolumeStep.Switch],
        VolumeOperationKind.Backup => [VolumeStep.Prepare, VolumeStep.Save, VolumeStep.Check, VolumeStep.Prune],
        VolumeOperationKind.List => [VolumeStep.List],
        VolumeOperationKind.Verify => [VolumeStep.Verify],
        VolumeOperationKind.Password => [VolumeStep.Password],
        VolumeOperationKind.Revert => [VolumeStep.Reclaim, VolumeStep.Switch],
        VolumeOperationKind.Restore when request.Backup is null => [VolumeStep.Choose, VolumeStep.Restore, VolumeStep.Switch],
        VolumeOperationKind.Restore => [VolumeStep.Restore, VolumeStep.Switch],
        _ when copy!.HasEnded => [VolumeStep.CopyFinal, VolumeStep.Switch],
        _ => [VolumeStep.CopyLive, VolumeStep.CopyFinal, VolumeStep.Switch],
    };

    private static bool NeverArrived(HelperTask helper, TaskStatus status) => helper.State == TaskState.Staging
        && (status.Reason == TaskStatusReason.InvalidOffers
            || status is { IsReconciliation: true, State: TaskState.Lost } or { State: TaskState.Unreachable, SlaveId: null });

    /// <summary>An agent that has just died still has offers, and a restore is often asked for at that very time.</summary>
    private static bool CanGoElsewhere(VolumeOperation operation, HelperTask helper, TaskStatus status) =>
        helper.State == TaskState.Staging && status.State == TaskState.Unreachable
        && operation is { Helpers: [], Target.HasReachedAgent: false, Request.AgentId: null };

    private string? FindFailure(VolumeOperation operation)
    {
        var request = operation.Request;
        if (_table.Find(request.ServiceId) is not { } service) return $"{request.ServiceId} was removed.";
        if (deadlines.Of(operation) <= _table.Now) return deadlines.Describe(operation);
        if (joint.FailureOf(operation) is { } ofPartner) return ofPartner;
        if (request.FormerInstance is { } former && switches.FindFormer(former) is null) return "The former volume is gone.";
        if (operation is { Step: VolumeStep.Verify, Backup: null }) return $"No such backup of {request.CopyName} is known.";
        if (!request.ReadsVolumes || operation.Step is VolumeStep.Check or VolumeStep.Prune) return null;

        var copy = service.HolderOf(request.Number);
        if (copy is null || (operation.Source is { } source && source.InstanceId != copy.Task.InstanceId))
        {
            return $"{request.CopyName} has lost its volume.";
        }

        // Before the switch, an unreachable copy may still be taking writes.
        return copy.Task.State == TaskState.Unreachable ? $"The agent on {copy.Task.Host} is unreachable." : null;
    }

    private VolumeOperation Begin(VolumeOperation operation)
    {
        var request = operation.Request;
        var copy = _table.Services[request.ServiceId].HolderOf(request.Number);
        var backup = request.Kind == VolumeOperationKind.Verify ? outcomes.ToVerify(request) : null;
        var steps = StepsOf(request, copy);
        return operations.Put(operation with { Steps = steps, StepSince = _table.Now, Source = copy?.Task, Backup = backup });
    }

    /// <summary>No helper starts while the gate is shut. A switch needs none, so it stops the copy as soon as it may.</summary>
    private VolumeOperation PassGate(VolumeOperation operation)
    {
        if (gate.WaitOf(operation) is not null)
        {
            return operation.GatedSince is null ? operations.Put(operation with { GatedSince = _table.Now }) : operation;
        }

        if (operation.GatedSince is not null) operation = operations.Put(operation with { GatedSince = null, StepSince = _table.Now });

        var beginsPause = operation is { Step: VolumeStep.Switch, PausedAt: null };
        return beginsPause ? operations.Put(operation with { PausedAt = _table.Now }) : operation;
    }

    private void Progress(VolumeOperation operation, HelperTask helper, TaskStatus status)
    {
        var report = status.Data.IsDefaultOrEmpty ? null : StepJson.Read<StepProgress>(Encoding.UTF8.GetString(status.Data.AsSpan()));
        if (helper.State == TaskState.Running && report is null) return;

        operation = operation with { Helpers = operation.Helpers.Replace(helper, helper with { State = TaskState.Running }) };
        if (report is not null)
        {
            var waiting = report.Waiting?[..Math.Min(report.Waiting.Length, MaxReportLength)];
            operation = operation with { Percent = report.Percent is >= 0 and <= 100 ? report.Percent : null, HelperWait = waiting };
        }

        var stops = report is { WantsStop: true } && operation is { HeldAt: not null, PausedAt: null };
        operations.Put(stops ? operation with { PausedAt = _table.Now } : operation);
    }

    private void Lose(VolumeOperation operation, HelperTask helper, TaskStatus status)
    {
        var rest = operation with { Helpers = operation.Helpers.Remove(helper) };
        if ((NeverArrived(helper, status) || CanGoElsewhere(rest, helper, status)) && operation.Launches < MaxLaunches)
        {
            operations.Put(HelperSides.Next(rest) == HelperSide.Target ? DropTargetIfEmpty(rest) : rest with { HeldAt = null });
            return;
        }

        var cause = status.State == TaskState.Unreachable ? "the agent is unreachable" : status.Message ?? $"its task is {status.State}";
        Abort(rest, VolumeOperationState.Failed, $"It has failed on {helper.Host} while {OperationText.Of(operation.Step)}: {cause}");
    }

    /// <summary>The launch that was lost may have been the one that creates the volumes, or their mark.</summary>
    private VolumeOperation DropTargetIfEmpty(VolumeOperation operation)
    {
        if (operation.Target is not { HasReachedAgent: false }) return operation;

        switches.GiveUpTarget(operation);
        return operation with { Target = null };
    }

    private void Finish(VolumeOperation operation, HelperTask helper, string result)
    {
        var helpers = operation.Helpers.Replace(helper, helper with { State = TaskState.Finished, Result = result });
        operation = operation with { Helpers = helpers };
        if (helpers.Length < HelperSides.Of(operation.Step).Length)
        {
            Abort(operation, VolumeOperationState.Failed, "The receiver has ended before the sender had started.");
        }
        else if (helpers.Any(one => one.State != TaskState.Finished))
        {
            operations.Put(operation);
        }
        else
        {
            EndStep(operation);
        }
    }

    private void EndStep(VolumeOperation operation)
    {
        StepResult[] results = [.. operation.Helpers.Select(helper => StepJson.Read<StepResult>(helper.Result!)).OfType<StepResult>()];
        if (results.Length < operation.Helpers.Length || !results.All(BackupCatalog.IsWellFormed))
        {
            Abort(operation, VolumeOperationState.Failed, $"Its task has ended without a result while {OperationText.Of(operation.Step)}.");
            return;
        }

        var (judged, failure) = outcomes.Take(operation, results);
        if (failure is not null)
        {
            Abort(judged, VolumeOperationState.Failed, failure);
            return;
        }

        var next = judged with
        {
            Steps = judged.Steps[1..],
            StepSince = _table.Now,
            Helpers = [],
            Percent = null,
            HelperWait = null,
            Target = judged.Target is { } target ? target with { HasReachedAgent = true } : null,
            Scratches = [.. results.Select(result => result.Scratch)],
            HeldAt = null,
            PausedAt = judged.Steps is [_, VolumeStep.Switch] ? judged.PausedAt : null,
            StoppedFor = judged is { Step: VolumeStep.Save, PausedAt: { } since } ? _table.Now - since : judged.StoppedFor,
        };
        if (next.Steps.IsEmpty) Succeed(next);
        else operations.Put(next);
    }

    private string DescribeSuccess(VolumeOperation operation) =>
        OperationText.Success(operation, state.Setups.Volumes.LeftOutOfBackups(operation.Request.ServiceId));

    private void Succeed(VolumeOperation operation) =>
        End(operation with { State = VolumeOperationState.Succeeded, Steps = [], Message = DescribeSuccess(operation) });

    private void EndIfQuiet(VolumeOperation operation)
    {
        if (!operation.Helpers.IsEmpty)
        {
            operations.Put(operation);
            return;
        }

        switches.GiveUpTarget(operation);
        End(operation);
    }

    private void End(VolumeOperation operation)
    {
        outcomes.End(operation);
        operations.Put(operation with { EndedAt = _table.Now, Token = null, Scratches = [] });
        if (!_table.Services.ContainsKey(operation.Request.ServiceId)) operations.Trim(operation.Request.ServiceId, kept: 1);
    }
}
