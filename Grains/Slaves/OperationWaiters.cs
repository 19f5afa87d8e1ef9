using MesosOrleans.Protocol;
using MesosOrleans.Reservations;

namespace MesosOrleans.Slaves;

/// <summary>The operators' requests that wait in one slave grain for the agent's outcome.</summary>
internal sealed class OperationWaiters(TimeProvider time)
{
    /// <summary>A waiting request delays the grain's deactivation, and HTTP clients commonly give up after 30 s.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(25);

    private readonly Dictionary<Guid, TaskCompletionSource<OperationRecord>> _waiting = [];

    public async Task<OperationRefusal?> Wait(Guid uuid)
    {
        var waiter = _waiting[uuid] = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            var ended = await waiter.Task.WaitAsync(Timeout, time);
            return ended.State == OperationState.Finished ? null : new(
                ended.State is OperationState.Failed or OperationState.Dropped ? RefusalKind.Unavailable : RefusalKind.Unconfirmed,
                ended.Message ?? "The agent gave no reason");
        }
        catch (TimeoutException)
        {
            return new(RefusalKind.Unconfirmed, $"The agent has not finished within {Timeout.TotalSeconds} s");
        }
        finally
        {
            _waiting.Remove(uuid);
        }
    }

    public void Complete(List<OperationRecord> ended)
    {
        foreach (var record in ended)
        {
            _waiting.GetValueOrDefault(record.Uuid)?.TrySetResult(record);
        }
    }
}
