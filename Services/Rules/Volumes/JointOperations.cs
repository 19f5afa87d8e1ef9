namespace MesosOrleans.Services;

/// <summary>
/// The operations that take shared volumes to another machine together, because something mounts them all. They stop their users at about
/// one time, switch in one turn, and fail together.
/// </summary>
internal sealed class JointOperations(OperationTable operations)
{
    /// <summary>Why the operation must not stop its users yet, or null.</summary>
    public string? WaitOf(VolumeOperation operation)
    {
        var behind = PartnersOf(operation).Find(one => one is { EndedAt: null, Step: null or VolumeStep.CopyLive or VolumeStep.Reclaim });
        return behind is null ? null : $"{behind.Request.CopyName}, which goes with it, is not ready";
    }

    public bool MaySwitch(VolumeOperation operation) =>
        PartnersOf(operation).TrueForAll(one => one.Step == VolumeStep.Switch || one.State == VolumeOperationState.Succeeded);

    public string? FailureOf(VolumeOperation operation)
    {
        var failed = PartnersOf(operation).Find(one => one.State is VolumeOperationState.Failed or VolumeOperationState.Cancelled);
        return failed is null ? null : $"{failed.Request.CopyName} must go with it, and has not: {failed.Message}";
    }

    private List<VolumeOperation> PartnersOf(VolumeOperation operation) => operation.Request.Party is { } party
        ? [.. operations.All.Where(other => other.Request.Party == party && other.Id != operation.Id)]
        : [];
}
