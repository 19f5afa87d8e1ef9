using MesosOrleans.Protocol;

namespace MesosOrleans.Services;

/// <summary>Takes the framework's calls to the masters. A call only joins a queue.</summary>
internal interface ISchedulerDriver
{
    void Accept(Offer offer, IEnumerable<OfferOperation> operations, Filters filters);

    void Answer(InverseOffer offer, bool isAccepted);

    void Kill(TaskId task, string? reason);

    void Acknowledge(StatusUpdate update);

    void Suppress(IEnumerable<string> roles);

    void Revive(IEnumerable<string> roles);

    /// <summary>An empty list asks about all tasks.</summary>
    void Reconcile(IEnumerable<TaskStatus> tasks);
}
