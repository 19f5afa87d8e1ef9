using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Stops what uses a copy's volumes, and gives the copy new ones in a single write.</summary>
internal sealed class VolumeSwitch(SchedulerState state, VolumeMarks marks, StopGate gate)
{
    private readonly ServiceTable _table = state.Services;

    /// <summary>The copy, and the copies of the services that mount its volume.</summary>
    public IEnumerable<CopyState> UsersOf(VolumeOperation operation)
    {
        if (_table.Find(operation.Request.ServiceId) is not { } service) return [];

        var mounting = gate.MountersOf(service).SelectMany(one => one.Copies);
        return CopiesOf(operation).Concat(mounting.Where(copy => GroupVolumes.HoldersOf(Work.Of(copy.Definition)).Contains(service.Id)));
    }

    /// <summary>A copy's replaced volumes with that instance ID, or else its last ones. Null if there are none.</summary>
    public CopyRecord? FindFormer(ServiceState service, int number, string? instance) => state.Orphans.All
        .Where(orphan => orphan.IsSuperseded && orphan.Task.Index == number && (instance is null || instance == orphan.Task.InstanceId))
        .Where(orphan => Tasks.TaskIds.IsInstanceOf(orphan.Task.InstanceId, service.Id))
        .Where(orphan => !state.Releases.Destroys(orphan.Task.InstanceId)).MaxBy(orphan => (orphan.EndedAt, orphan.Task.StagedAt));

    /// <summary>Returns null if they were destroyed, or are about to be.</summary>
    public CopyRecord? FindFormer(string instance) =>
        state.Releases.Destroys(instance) ? null : state.Orphans.All.FirstOrDefault(orphan => orphan.Task.InstanceId == instance);

    /// <summary>The operation does not switch. New volumes are destroyed, and former ones only get their mark back.</summary>
    public void GiveUpTarget(VolumeOperation operation)
    {
        if (operation.Target is not { } target) return;

        if (operation.Request.FormerInstance is not { } instance)
        {
            state.Releases.Add(target.Task);
        }
        else if (FindFormer(instance) is { } former)
        {
            state.Orphans.Put(former with { HasOldMarks = true });
            _table.Turn.Revive = true;
        }
    }

    public void StopUsers(VolumeOperation operation)
    {
        foreach (var copy in UsersOf(operation).Where(copy => copy.IsLive).ToList())
        {
            copy.StopReason = $"by the scheduler, for the {OperationText.NameOf(operation.Request.Kind)} {operation.Id}";
            state.Copies.Stop(copy);
        }
    }

    /// <summary>
    /// Returns false while a user of the old volumes runs. An unreachable one is killed as an unknown task if it returns.
    /// </summary>
    public bool TrySwitch(VolumeOperation operation)
    {
        if (UsersOf(operation).Any(copy => !copy.HasEnded && copy.Task.State != TaskState.Unreachable)) return false;

        var old = CopiesOf(operation).ToList();
        var record = RecordOf(operation);
        foreach (var copy in old)
        {
            if (!copy.HasEnded) _table.Turn.Kill(copy.Task, reason: null);
            state.Orphans.Replace(copy);
        }

        state.Orphans.Forget(record.Task.InstanceId);
        marks.Watch(_table.Add(record));
        _table.Services[operation.Request.ServiceId].Backoffs.Clear();
        return true;
    }

    private IEnumerable<CopyState> CopiesOf(VolumeOperation operation) => _table.Services[operation.Request.ServiceId].Copies
        .Where(copy => copy is { HasVolumes: true, Record.IsWiped: false } && copy.Number == operation.Request.Number);

    /// <summary>A moved copy keeps its version, because a fallback must know which version has written to the data.</summary>
    private CopyRecord RecordOf(VolumeOperation operation)
    {
        var service = _table.Services[operation.Request.ServiceId];
        var moved = operation.Request.Kind == VolumeOperationKind.Move ? service.HolderOf(operation.Request.Number) : null;
        var target = operation.Target!;
        var task = target.Task with
        {
            State = TaskState.Finished,
            Version = moved?.Task.Version ?? service.Definition.Version,
            ConfigVersion = moved?.Task.ConfigVersion ?? service.Definition.ConfigVersion,
            StagedAt = _table.Now,
            StartedAt = _table.Now,
        };
        return target with { Task = task, OwnDefinition = moved?.Record.OwnDefinition, EndedAt = _table.Now, HasOldMarks = true };
    }
}
