using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>The operations on volumes, as a workload of the scheduler.</summary>
internal sealed class VolumeBook : IWorkload
{
    /// <summary>Keeps the list of all services' operations within one message.</summary>
    private const int MaxListed = 500;

    private readonly SchedulerState _state;
    private readonly ServiceTable _table;
    private readonly OperationTable _operations;
    private readonly OperationRules _rules;
    private readonly StopGate _gate;
    private readonly VolumeSwitch _switches;
    private readonly OperationDeadlines _deadlines;
    private readonly BackupRules _backups;
    private readonly DrainMoves _drains;

    public VolumeBook(IStoredRecords stored, SchedulerState state)
    {
        var access = state.Access;
        var principal = state.Settings.Principal;
        _state = state;
        _table = state.Services;
        _operations = new(_table, stored, access);
        Marks = new(state, principal);
        _backups = new(_table, _operations, stored);
        var joint = new JointOperations(_operations);
        _gate = new(state, _operations, joint);
        _deadlines = new(_table, _operations, _gate);
        _switches = new(state, Marks, _gate);
        var outcomes = new StepOutcomes(_table, _operations, _backups);
        _rules = new(state, _operations, _switches, _gate, _deadlines, outcomes, joint);
        _drains = new(state, _operations, _rules);
        var targets = new TargetVolumes(state, _operations, Marks, _switches, principal);
        var launcher = new HelperLauncher(state, _operations, _rules, targets, _gate, new(_backups, outcomes));
        Demands = new HelperDemands(state, _operations, launcher, Guard);
        Requests = new(state, _operations, _rules, _switches, access);
    }

    public VolumeRequests Requests { get; }

    public VolumeMarks Marks { get; }

    public IDemandSource Demands { get; }

    public IEnumerable<string> Roles => _operations.Active.Select(one => one.Owner.Role).Concat(Marks.Pending.Select(task => task.Role));

    public IEnumerable<string> VolumeRoles => Marks.Pending.Select(task => task.Role);

    public IEnumerable<(TaskId Task, SlaveId Agent)> Tasks => _operations.Active.SelectMany(one => one.Helpers)
        .Where(helper => helper.State != TaskState.Finished).Select(helper => (new TaskId(helper.Id), new SlaveId(helper.AgentId)));

    /// <summary>A known operation, with the reason of its wait.</summary>
    public VolumeOperation Show(string id) => Shown(_operations.Find(id)!);

    public DateTimeOffset? NextWake => IsPaused ? null : _operations.Active.Select(_deadlines.Of).Append(_backups.NextWake).Min();

    private bool IsPaused => _state.Recovery.ExclusivePause is not null;

    public ImmutableArray<VolumeOperation> Read(string? serviceId)
    {
        var matching = _operations.All.Where(one => serviceId is null || one.Request.ServiceId == serviceId);
        var kept = matching.OrderByDescending(one => (one.EndedAt is null, one.Sequence)).Take(MaxListed);
        return [.. kept.OrderByDescending(one => one.Sequence).Select(one => Shown(one) with { Entries = [] })];
    }

    public VolumeOperation? Find(string id) => _operations.Find(id) is { } operation ? Shown(operation) : null;

    public BackupRecord? BackupsOf(string serviceId) => _table.Find(serviceId)?.Backups;

    /// <summary>A drained or sick agent offers no room for a helper, unless the scheduler asks for it.</summary>
    public ImmutableArray<string> ClosedAgentsInUse()
    {
        var agents = _state.Agents;
        if (!agents.HasDrains && !agents.HasSickMachines) return [];

        var running = _operations.Active.Where(one => one.State == VolumeOperationState.Running);
        var reading = running.Where(one => one.Request.ReadsVolumes || one.Request.NeedsOnlyRepository);
        var sources = reading.Select(one => _table.Find(one.Request.ServiceId)?.HolderOf(one.Request.Number)?.Task).OfType<ServiceTask>();
        var closed = sources.Concat(Marks.Pending).Where(task => agents.IsDrained(task.AgentId, task.Host) || agents.IsSick(task.Host));
        return [.. closed.Select(task => task.AgentId).Distinct().Order(StringComparer.Ordinal)];
    }

    public void Restored() => _operations.Active.ToList().ForEach(_rules.Forget);

    public void ExcuseOutage() => _deadlines.ExcuseOutage();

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

    /// <summary>Starts the backups and moves that are due, and takes each operation as far as it can go without an offer.</summary>
    public void Advance()
    {
        foreach (var service in _table.TakeRemoved())
        {
            Forget(service);
        }

        if (IsPaused) return;

        foreach (var service in _table.WithVolumePolicy.ToList())
        {
            _backups.Advance(service);
            _drains.Advance(service);
            _table.ForgetEndedVolumePolicy(service);
        }

        _drains.CancelNeedless();
        _operations.Active.ToList().ForEach(operation => Guard(operation, () => _rules.Advance(operation)));
        _gate.CloseToJobs();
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
        if (_state.Recovery.ExclusivePause is { } pause) return pause;
        if (operation.Steps.IsEmpty) return _rules.BlockerOf(operation) is { } other ? $"operation {other.Id} comes first" : null;
        if (operation.GatedSince is not null) return _gate.WaitOf(operation);
        if (HelperSides.Next(operation) is not null) return _operations.DescribeWait(operation);

        var isStopping = operation.PausedAt is not null && _switches.UsersOf(operation).Any(copy => !copy.HasEnded);
        return isStopping ? "the tasks that use the volume have not ended yet" : operation.HelperWait;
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
