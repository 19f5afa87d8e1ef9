using MesosOrleans.Protocol;
using MesosOrleans.Scheduling;
using MesosOrleans.Services;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace MesosOrleans.Tests.Unit.Services.Scheduler;

public sealed class SchedulerTurnTests
{
    [Fact]
    public async Task A_change_shows_only_when_it_is_stored_and_a_replaced_scheduler_shows_nothing()
    {
        var masters = new StalledMasters();
        var scheduler = new ServiceScheduler(masters, masters, new ServiceWorld(), new FakeTimeProvider(), NullLogger.Instance);
        var running = scheduler.Run(CancellationToken.None);
        var cursor = (await scheduler.Read()).Cursor;
        var change = scheduler.Ask((machine, _) =>
            machine.Services.Requests.Change(new() { Edits = [new() { Id = "/web", Definition = ServiceWorld.App("v1") }] }));

        await masters.Writing.Task;
        Assert.Empty((await scheduler.Read()).Services);
        Assert.False(change.IsCompleted);

        masters.Written.SetResult();
        Assert.Equal(ServiceEventType.DefinitionChanged, (await scheduler.Events(cursor)).Events[0].Type);
        Assert.Single((await scheduler.Read()).Services);
        Assert.NotNull((await change).Deployment);

        masters.HasSuccessor = true;
        await Assert.ThrowsAsync<ServicesUnavailableException>(scheduler.Read);
        await running;
    }

    /// <summary>Holds writes back, and answers no call of a framework.</summary>
    private sealed class StalledMasters : IServiceStore, IServiceCluster
    {
        public TaskCompletionSource Writing { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Written { get; } = new();

        public bool HasSuccessor { get; set; }

        public SchedulerSettings Settings => new("scheduler", _ => true, TimeSpan.FromMinutes(1));

        public Task<IStoredRecords> Load(CancellationToken cancel) => Task.FromResult<IStoredRecords>(new ServiceWorld());

        public Task<bool> IsCurrent() => Task.FromResult(!HasSuccessor);

        public Task Write(IReadOnlyDictionary<(string Kind, string Key), object?> writes, CancellationToken cancel)
        {
            Writing.TrySetResult();
            return Written.Task;
        }

        public Task<FrameworkId> NewFrameworkId() => throw new TimeoutException();

        public Task<MesosScheduler> Subscribe(FrameworkInfo framework, SchedulerOptions options) => throw new TimeoutException();

        public Task<AgentFacts> ReadAgents(AgentQuery query) => throw new TimeoutException();
    }
}
