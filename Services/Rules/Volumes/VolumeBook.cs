using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Exports, imports, backups, restores and moves, as a workload of the scheduler.</summary>
internal sealed class VolumeBook : IWorkload
{
    /// <summary>Keeps the list of all services' operations within one message.</summary>
    private const int MaxListed = 500;

    private readonly VolumeContext _context;
    private readonly ServiceTable _table;
    private readonly OperationTable _operations;
    private readonly OperationRules _rules;
    private readonly BackupRules _backups;
    private readonly DrainMoves _drains;
    private readonly HelperLauncher _launcher;

    public VolumeBook(VolumeContext context, IStoredRecords stored, IServiceAccess access, string principal)
    {
        _context = context;
        _table = context.Table;
        _operations = new(_table, stored);
        Marks = new(context, principal);
        _backups = new(_table, _operations, stored);
        _rules = new(context, _operations, new VolumeSwitch(context, Marks), _backups);
        _drains = new(context, _operations, _rules);
        var targets = new TargetVolumes(context, _operations, Marks, new GroupVolumes(_table, access.DefaultUser), principal);
        _launcher = new(context, _operations, targets, access.DefaultUser);
        Requests = new(context, _operations, _rules, access);
    }

    public VolumeRequests Requests { get; }

    public VolumeMarks Marks { get; }

    public IEnumerable<string> Roles => _operations.Active.Select(one => one.Owner.Role).Concat(Marks.Pending.Select(task => task.Role));

    public IEnumerable<string> WantedRoles =>
        Launchable.Select(one => one.Owner.Role).Concat(Marks.Pending.Select(task => task.Role));

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks => _operations.Active.SelectMany(one => one.Helpers)
        .Where(helper => helper.State != TaskState.Finished).Select(helper => (new TaskId(helper.Id), new SlaveId(helper.AgentId)));

    public DateTimeOffset? NextWake => IsHeld ? null : _operations.Active.Select(_rules.DeadlineOf).Append(_backups.NextWake).Min();

    private bool IsHeld => _context.Recovery.ExclusiveHold is not null;

    private IEnumerable<VolumeOperation> Launchable => _operations.Active.Where(one => HelperSides.Next(one) is not null);

    public static string DescribeSuperseded(CopyState copy) =>
        $"the volume of copy {copy.Number} on {copy.Task.Host} was replaced after the cluster's backup, and the newer one is not found "
        + "yet. Start its agent, restore a backup, or use the old data with 'mesos volumes destroy "
        + $"{VolumeMarks.IdOf(copy.Task.InstanceId, VolumeMarks.Replaced)}'";

    public ImmutableArray<VolumeOperation> Read(string? serviceId)
    {
        var matching = _operations.All.Where(one => serviceId is null || one.Request.ServiceId == serviceId);
        var kept = matching.OrderByDescending(one => (one.EndedAt is null, one.Sequence)).Take(MaxListed);
        return [.. kept.OrderByDescending(one => one.Sequence).Select(one => Shown(one) with { Entries = [] })];
    }

    public VolumeOperation? Find(string id) => _operations.Find(id) is { } operation ? Shown(operation) : null;

    public BackupRecord? BackupsOf(string serviceId) => _table.Find(serviceId)?.Backups;

    /// <summary>Why a queued copy of the service must not start, or null.</summary>
    public string? HoldOf(ServiceState service)
    {
        if (!service.Definition.HasData) return null;

        var needed = GroupVolumes.HoldersOf(Work.Of(service.Definition)).Append(service.Id);
        if (_table.Pauses.FirstOrDefault(pause => needed.Contains(pause.Key.Service)) is { Value: { } reason } found)
        {
            return found.Key.Service == service.Id ? reason : $"{found.Key.Service[1..]}: {reason}";
        }

        return service.Copies.FirstOrDefault(copy => copy.Record.IsSuperseded) is { } stale ? DescribeSuperseded(stale) : null;
    }

    /// <summary>The allocator offers nothing of a drained agent, unless the scheduler asks for it.</summary>
    public ImmutableArray<string> DrainedAgentsInUse()
    {
        if (!_context.Agents.HasDrains) return [];

        var reading = _operations.Active.Where(one => one is { State: VolumeOperationState.Running, Request.ReadsVolumes: true });
        var sources = reading.Select(one => _table.Find(one.Request.ServiceId)?.HolderOf(one.Request.Number)?.Task).OfType<ServiceTask>();
        var drained = sources.Concat(Marks.Pending).Where(task => _context.Agents.IsDrained(task.AgentId, task.Host));
        return [.. drained.Select(task => task.AgentId).Distinct().Order(StringComparer.Ordinal)];
    }

    public void Restored() => _operations.Active.ToList().ForEach(_rules.Forget);

    public void ExcuseOutage() => _rules.ExcuseOutage();

    public bool Update(TaskStatus status, Turn turn)
    {
        foreach (var operation in _operations.Active)
        {
            if (operation.Helpers.FirstOrDefault(helper => helper.Id == status.TaskId.Value) is not { } helper) continue;

            if (helper.State != TaskState.Finished) Guard(operation, () => _rules.Update(operation, helper, status));
            return true;
        }

        return false;
    }

    public void Offer(OfferPool offer, Turn turn)
    {
        if (IsHeld) return;

        Launchable.ToList().ForEach(operation => Guard(operation, () => _launcher.TryLaunch(operation, offer)));
    }

    public void Advance(Turn turn)
    {
        _table.Removed.ForEach(Forget);
        _table.Removed.Clear();
        if (IsHeld) return;

        foreach (var service in _table.WithVolumePolicy.ToList())
        {
            _backups.Advance(service);
            _drains.Advance(service);
            if (service.Definition is { Backup: null, MovesOnDrain: false }) _table.WithVolumePolicy.Remove(service);
        }

        _drains.CancelNeedless();
        _operations.Active.ToList().ForEach(operation => Guard(operation, () => _rules.Advance(operation)));
    }

    private void Forget(string service)
    {
        _backups.Removed(service);
        _operations.Trim(service, kept: 0);
    }

    private VolumeOperation Shown(VolumeOperation operation) => operation with { Token = null, WaitReason = WaitOf(operation) };

    private string? WaitOf(VolumeOperation operation)
    {
        if (operation.EndedAt is not null) return null;
        if (operation.State != VolumeOperationState.Running) return "its tasks have not ended yet";
        if (_context.Recovery.ExclusiveHold is { } hold) return hold;
        if (operation.Steps.IsEmpty) return _rules.BlockerOf(operation) is { } other ? $"operation {other.Id} comes first" : null;
        if (HelperSides.Next(operation) is not null) return _operations.DescribeWait(operation);

        var isWaiting = operation.PausedAt is not null && operation.Helpers.LastOrDefault()?.State is null or TaskState.Staging;
        return isWaiting ? "the tasks that use the volume have not ended yet" : null;
    }

    /// <summary>One bad operation stops only itself (invariant 12).</summary>
    private void Guard(VolumeOperation operation, Action rule)
    {
        if (RuleFailure.Catch(rule) is { } reason && _operations.Find(operation.Id) is { EndedAt: null } current)
        {
            _rules.Abort(current, VolumeOperationState.Failed, reason);
        }
    }
}
