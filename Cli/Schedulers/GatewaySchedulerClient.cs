using System.Collections.Immutable;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Connection;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;

namespace MesosOrleans.Cli.Schedulers;

/// <summary>A framework on the SDK, for tasks with <see cref="CommandInfo.Container"/> on silos of version 0.1.0.</summary>
internal sealed class GatewaySchedulerClient(MesosScheduler scheduler) : ISchedulerClient
{
    public FrameworkId FrameworkId => scheduler.FrameworkId;

    /// <inheritdoc cref="HttpSchedulerClient.Subscribe"/>
    public static async Task<ISchedulerClient> Subscribe(
        string masters, MasterHttp master, FrameworkInfo framework, CancellationToken cancel)
    {
        var options = new SchedulerOptions { TeardownOnDispose = true, Credential = master.Credential, Tls = master.Tls };
        var start = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                return new GatewaySchedulerClient(await MesosScheduler.Subscribe(masters, framework, options, cancel));
            }
            catch (MasterUnreachableException problem) when (problem.InnerException is OperationCanceledException or OrleansException
                && TimeProvider.System.GetElapsedTime(start) < HttpSchedulerClient.SubscribeTimeout)
            {
                cancel.ThrowIfCancellationRequested();
            }
        }
    }

    public IAsyncEnumerable<SchedulerEvent> Events(CancellationToken cancel) => scheduler.Events(cancel);

    public void Accept(Offer offer, ImmutableArray<TaskInfo> tasks, Filters filters) => scheduler.Accept(offer, tasks, filters);

    public void Kill(TaskId task) => scheduler.Kill(task);

    public ValueTask DisposeAsync() => scheduler.DisposeAsync();
}
