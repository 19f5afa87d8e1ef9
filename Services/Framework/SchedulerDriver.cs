using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;

namespace MesosOrleans.Services;

/// <summary>One subscription of the framework, through the SDK.</summary>
internal sealed class SchedulerDriver(MesosScheduler scheduler) : ISchedulerDriver
{
    private volatile bool _hasFailed;

    public async Task Listen(Action<SchedulerEvent> handle)
    {
        await foreach (var happening in scheduler.Events())
        {
            _hasFailed = happening is SchedulerEvent.Error;
            handle(happening);
        }
    }

    /// <summary>A working subscription first delivers its launches. One that has failed has nothing to wait for.</summary>
    public Task Close()
    {
        var closing = scheduler.DisposeAsync().AsTask();
        return _hasFailed ? Task.CompletedTask : closing;
    }

    public void Accept(Offer offer, IEnumerable<OfferOperation> operations, Filters filters) =>
        scheduler.AcceptOperations([offer], operations, filters);

    public void Answer(InverseOffer offer, bool isAccepted)
    {
        if (isAccepted)
        {
            scheduler.AcceptInverseOffer(offer);
        }
        else
        {
            scheduler.DeclineInverseOffer(offer);
        }
    }

    public void Kill(TaskId task, string? reason) => scheduler.Kill(task, reason is null ? null : new() { Reason = reason });

    public void Acknowledge(StatusUpdate update) => scheduler.Acknowledge(update);

    public void Suppress(IEnumerable<string> roles) => scheduler.Suppress(roles);

    public void Revive(IEnumerable<string> roles) => scheduler.Revive(roles);

    public void Reconcile(IEnumerable<TaskStatus> tasks) => scheduler.Reconcile(tasks);
}
