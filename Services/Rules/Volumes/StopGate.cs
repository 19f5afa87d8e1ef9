using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>
/// Says when an operation may stop its copy. As in a drain, one copy of a service stops at a time, and none during an update. The runs of
/// jobs that mount the volume are never stopped: they end first, while the services go on, and no further ones start.
/// </summary>
internal sealed class StopGate(SchedulerState state, OperationTable operations, JointOperations joint)
{
    /// <summary>An operation fails if it has waited this long.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromHours(1);

    private readonly ServiceTable _table = state.Services;

    /// <summary>Whether the operation's next move is to stop its copy.</summary>
    public bool IsAhead(VolumeOperation operation)
    {
        if (operation is not { State: VolumeOperationState.Running, PausedAt: null, HeldAt: null }) return false;

        var request = operation.Request;
        return operation.Step switch
        {
            VolumeStep.Switch or VolumeStep.CopyFinal => true,
            VolumeStep.Export => request.StopsCopy,
            VolumeStep.Save => operation.Helpers.IsEmpty && (request.Policy!.StopsCopy || (request.Policy.HasHooks && !IsLive(operation))),
            _ => false,
        };
    }

    /// <summary>Why the copy may not stop yet, or null.</summary>
    public string? WaitOf(VolumeOperation operation) =>
        IsAhead(operation) ? joint.WaitOf(operation) ?? WaitForServices(operation) ?? WaitForJobs(operation) : null;

    /// <summary>
    /// Keeps new runs from the volumes that are about to stop. An update may need a run, so a wait for one closes nothing.
    /// </summary>
    public void CloseToJobs()
    {
        var next = operations.Active.Where(one => IsAhead(one) && (joint.WaitOf(one) ?? WaitForServices(one)) is null);
        if (state.Setups.Volumes.CloseToJobs(next.Select(operation => operation.Request.ServiceId))) _table.Turn.Revive = true;
    }

    /// <summary>The services that mount the holder's volume.</summary>
    public IEnumerable<ServiceState> MountersOf(ServiceState holder)
    {
        if (!GroupVolumes.IsHolder(holder.Definition)) return [];

        var neighbours = _table.ServicesIn(Definitions.ServiceIds.Parent(holder.Id)).Select(one => _table.Services[one.Id]);
        return neighbours.Where(service => service.Copies.Select(copy => copy.Definition).Append(service.Definition)
            .Any(version => GroupVolumes.HoldersOf(Work.Of(version)).Contains(holder.Id)));
    }

    private bool IsLive(VolumeOperation operation) =>
        _table.Find(operation.Request.ServiceId)?.HolderOf(operation.Request.Number) is { HasEnded: false };

    /// <summary>
    /// A restore repairs a service, and a copy that is down may have to move before its update can end, so those do not wait.
    /// </summary>
    private string? WaitForServices(VolumeOperation operation)
    {
        var request = operation.Request;
        if (_table.Find(request.ServiceId) is not { } service || !request.ReadsVolumes) return null;
        if (request.Kind != VolumeOperationKind.Backup && !IsLive(operation)) return null;

        if (MountersOf(service).Prepend(service).FirstOrDefault(one => one.Lock is not null) is { } updated)
        {
            return $"{updated.Id[1..]} is being updated";
        }

        var others = operations.Active.Where(other => other.Request.ServiceId == service.Id && other.Id != operation.Id);
        if (others.FirstOrDefault(other => (other.PausedAt ?? other.HeldAt) is not null) is { } stopping)
        {
            return $"copy {stopping.Request.Number} is stopped for operation {stopping.Id}";
        }

        var serves = service.HolderOf(request.Number) is { IsLive: true, Record.HealthySince: not null };
        if (request.Kind != VolumeOperationKind.Backup || !serves) return null;

        var down = service.WantedHolders().Where(copy => copy is not { IsLive: true, Record.HealthySince: not null });
        return down.MinBy(copy => copy.Number) is { } first ? $"copy {first.Number} is not healthy" : null;
    }

    private string? WaitForJobs(VolumeOperation operation)
    {
        var id = operation.Request.ServiceId;
        if (_table.Find(id) is not { } holder || !GroupVolumes.IsHolder(holder.Definition)) return null;

        // Nothing on a lost machine ends by itself, and its output cannot reach the new volume anyway.
        if (holder.HolderOf(operation.Request.Number)?.Task.State == TaskState.Unreachable) return null;

        var mounting = state.Jobs.All.Where(job => GroupVolumes.HoldersOf(Work.Of(job.Definition)).Contains(id));
        var busy = mounting.FirstOrDefault(job => job.Active.Any(run => run.HasTask || run.Array?.Running > 0));
        return busy is null ? null : $"a run of the job {busy.Definition.Id} uses the volume";
    }
}
