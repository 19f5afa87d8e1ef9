using System.Collections.Immutable;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Cli.Schedulers;

/// <summary>
/// The framework of a command. It survives failovers, and reports each status update once and one end for each task. Calls only queue.
/// Disposing tears the framework down, which kills its tasks.
/// </summary>
internal interface ISchedulerClient : IAsyncDisposable
{
    FrameworkId FrameworkId { get; }

    IAsyncEnumerable<SchedulerEvent> Events(CancellationToken cancel);

    /// <summary>Declines the offer if there are no tasks. A task ID must not be used twice.</summary>
    void Accept(Offer offer, ImmutableArray<TaskInfo> tasks, Filters filters);

    void Kill(TaskId task);
}
