using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Says when an operation fails unless it gets further, and with which words.</summary>
internal sealed class OperationDeadlines(ServiceTable table, OperationTable operations, StopGate gate)
{
    /// <summary>How long a step waits for an agent to offer room.</summary>
    private static readonly TimeSpan OfferTimeout = TimeSpan.FromMinutes(10);

    /// <summary>A helper can hang in the kernel on a dead file server. Its copy starts again after this time all the same.</summary>
    private static readonly TimeSpan KillTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Nobody can give a drain's move a limit, and a failed one is repeated.</summary>
    private static readonly TimeSpan DrainStopLimit = TimeSpan.FromHours(1);

    private DateTimeOffset _excusedAt = table.Now;

    public void ExcuseOutage() => _excusedAt = table.Now;

    public DateTimeOffset? Of(VolumeOperation operation)
    {
        if (operation.State != VolumeOperationState.Running)
        {
            return (operation.PausedAt ?? operation.HeldAt) is null ? null : Excused(operation.StepSince) + KillTimeout;
        }

        if (operation.GatedSince is { } since) return Excused(since) + StopGate.Timeout;
        if (HelperSides.Next(operation) is not null) return Excused(operation.StepSince) + OfferTimeout;

        return new[] { StopEndOf(operation), StepEndOf(operation) }.Min();
    }

    public string Describe(VolumeOperation operation)
    {
        var step = OperationText.Of(operation.Step);
        if (operation.GatedSince is not null)
        {
            return $"It has waited {StopGate.Timeout.TotalMinutes} minutes to stop the copy: {gate.WaitOf(operation)}.";
        }

        if (HelperSides.Next(operation) is not null)
        {
            return $"It has waited {OfferTimeout.TotalMinutes} minutes before {step}: {operations.DescribeWait(operation)}.";
        }

        if (!(StopEndOf(operation) <= table.Now)) return $"It has passed its time limit while {step}. Raise backup.timeLimitSeconds.";

        var setting = operation.Request.Kind == VolumeOperationKind.Backup ? "backup.stopLimitSeconds" : "--stop_limit";
        var seconds = StopLimitOf(operation).TotalSeconds;
        return $"The copy has been stopped for over {seconds} s while {step}, so it starts again. Raise {setting}.";
    }

    private static TimeSpan StopLimitOf(VolumeOperation operation)
    {
        var request = operation.Request;
        var seconds = request.StopLimitSeconds ?? request.Policy?.StopLimitSeconds ?? BackupPolicy.DefaultStopLimitSeconds;
        return request.IsForDrain ? DrainStopLimit : Seconds.Of(seconds);
    }

    /// <summary>A restore takes as long as it needs, because the service goes on meanwhile and nothing waits for it.</summary>
    private static DateTimeOffset? StepEndOf(VolumeOperation operation) =>
        operation is { Request.Policy: { } policy, Step: not (null or VolumeStep.Restore or VolumeStep.Switch) }
            ? operation.StepSince + Seconds.Of(policy.TimeLimitSeconds)
            : null;

    /// <summary>The limit begins after the copy's grace period. A copy that did not run has nothing to lose by a long stop.</summary>
    private DateTimeOffset? StopEndOf(VolumeOperation operation)
    {
        if (operation.Step is not (VolumeStep.Save or VolumeStep.CopyFinal or VolumeStep.Export)) return null;
        if (operation.Source?.State != TaskState.Running) return null;
        if ((operation.PausedAt ?? operation.HeldAt) is not { } since) return null;

        var grace = Seconds.Of(table.Find(operation.Request.ServiceId)?.Definition.Task.KillGracePeriodSeconds ?? 0);
        return since + grace + StopLimitOf(operation);
    }

    private DateTimeOffset Excused(DateTimeOffset since) => new[] { since, _excusedAt }.Max();
}
