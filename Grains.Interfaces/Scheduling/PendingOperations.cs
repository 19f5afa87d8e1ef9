using System.Collections.Immutable;
using MesosOrleans.Protocol;

namespace MesosOrleans.Scheduling;

/// <summary>A scheduler's operations that have an ID and no outcome yet. Not safe for several threads.</summary>
internal sealed class PendingOperations
{
    private readonly Dictionary<OperationId, (SlaveId Slave, TaskCompletionSource<OperationStatus>? Waiter)> _pending = [];
    private string? _endReason;

    /// <summary>For a subscription, because the previous session may have lost an operation or its refusal.</summary>
    public ImmutableArray<AskedOperation> All =>
        [.. _pending.Select(entry => new AskedOperation(entry.Key) { SlaveId = entry.Value.Slave })];

    /// <summary>Enters all operations or none. Returns a task for each if they are awaited.</summary>
    public Task<OperationStatus>[] Add(OperationId[] ids, SlaveId slave, bool areAwaited)
    {
        var seen = new HashSet<OperationId>();
        if (Array.FindIndex(ids, id => string.IsNullOrEmpty(id.Value) || _pending.ContainsKey(id) || !seen.Add(id)) is >= 0 and var bad)
        {
            throw new ArgumentException($"Operation ID '{ids[bad]}' is empty or belongs to a pending operation. Give each its own.");
        }

        foreach (var id in ids)
        {
            _pending.Add(id, (slave, areAwaited ? new(TaskCreationOptions.RunContinuationsAsynchronously) : null));
        }

        Task<OperationStatus>[] outcomes = areAwaited ? [.. ids.Select(id => _pending[id].Waiter!.Task)] : [];
        if (_endReason is not null)
        {
            End(_endReason);
        }

        return outcomes;
    }

    /// <summary>True if a waiting caller has taken the status.</summary>
    public bool Complete(OperationStatus status) => status.State is not (OperationState.Pending or OperationState.Recovering)
        && _pending.Remove(status.OperationId, out var entry) && entry.Waiter?.TrySetResult(status) == true;

    /// <summary>No status will come any more.</summary>
    public void End(string reason)
    {
        _endReason = reason;
        foreach (var (id, (slave, waiter)) in _pending)
        {
            waiter?.TrySetResult(new(id, OperationState.Unknown) { SlaveId = slave, Message = reason });
        }

        _pending.Clear();
    }
}
