using System.Collections.Immutable;
using System.Threading.Channels;
using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Sessions;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>When a slave's grain tells a framework that its task has ended. The silo's time stands.</summary>
[Trait("Invariant", "5 no lost word")]
public sealed class EndWithOfferTests : IAsyncLifetime, IIncomingGrainCallFilter
{
    private readonly Channel<ImmutableArray<SlaveFact>> _told = Channel.CreateUnbounded<ImmutableArray<SlaveFact>>();
    private readonly SilentAgent _agent = new();
    private readonly WatchingScheduler _scheduler = new(_ => { });
    private readonly TaskCompletionSource _over = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _reportWaits = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Task _allocatorAnswers = Task.CompletedTask;
    private OneSilo _silo = null!;
    private FrameworkId _framework;
    private ISlaveGrain _slave = null!;
    private Epoch _epoch;

    /// <summary>A slave runs a task, and what else it has was offered.</summary>
    public async ValueTask InitializeAsync()
    {
        _silo = await OneSilo.Start(new MasterSettings { SlavePingTimeout = TimeSpan.FromHours(1) }, this);
        var grains = _silo.Grains;
        _framework = await grains.Registrar().AddFramework();
        await grains.Framework(_framework).Subscribe(
            new SchedulerSubscription { Info = ASlave.Framework(_framework), Scheduler = Guid.NewGuid(), First = true }, grains.CreateObjectReference<ISchedulerObserver>(_scheduler));
        var info = ASlave.Info() with { Id = (await grains.Registrar().Admit(Guid.NewGuid(), ASlave.Info() with { Id = null })).SlaveId };
        _slave = grains.Slave(info.Id!.Value);
        var registration = new AgentRegistration { Info = info, Tasks = [ASlave.Shown(_framework, "t", resources: "cpus:1;mem:512")] };
        _epoch = (await _slave.Register(registration, grains.CreateObjectReference<IAgentObserver>(_agent))).Epoch;
        await _slave.Confirm(_epoch);
        await grains.Allocator().Wake();
        await CallWith<SlaveFact.Offered>();
    }

    public ValueTask DisposeAsync()
    {
        _over.SetResult();
        return _silo.DisposeAsync();
    }

    [Fact]
    public async Task The_end_travels_with_the_offer_of_what_it_has_freed()
    {
        await Finish();
        Assert.Equal([typeof(SlaveFact.TaskUpdated), typeof(SlaveFact.Offered)], (await CallWith<SlaveFact.TaskUpdated>()).Select(fact => fact.GetType()));
    }

    [Fact]
    public async Task It_does_so_too_when_it_comes_while_an_earlier_report_waits_for_the_allocator()
    {
        var answers = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _allocatorAnswers = answers.Task;
        await _slave.Wake(ASlave.Info());
        await _reportWaits.Task.Soon();
        await Finish();
        answers.SetResult();

        Assert.Equal([typeof(SlaveFact.TaskUpdated), typeof(SlaveFact.Offered)], (await CallWith<SlaveFact.TaskUpdated>()).Select(fact => fact.GetType()));
    }

    [Fact]
    public async Task It_goes_at_once_when_the_allocator_has_no_offer_to_make()
    {
        await _silo.Grains.Allocator().RemoveFramework(_framework);
        await Finish();
        Assert.Single(await CallWith<SlaveFact.TaskUpdated>());
    }

    [Fact]
    public async Task It_waits_a_moment_at_most_for_an_allocator_that_does_not_answer()
    {
        _allocatorAnswers = _over.Task;
        await Finish();
        _silo.Time.Advance(Outbox<SlaveFact>.Moment);

        Assert.Single(await CallWith<SlaveFact.TaskUpdated>());
    }

    async Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        if (context is { Grain: AllocatorGrain, MethodName: nameof(IAllocatorGrain.ReportLedger) } && _allocatorAnswers is { IsCompleted: false } answers)
        {
            _reportWaits.TrySetResult();
            await answers;
        }

        if (context is not { Grain: FrameworkGrain, MethodName: nameof(IFrameworkGrain.Report) })
        {
            await context.Invoke();
            return;
        }

        // The framework's grain does not hear it: it would ask for the slave's tasks, and the answer would join the end at a time of its own.
        _told.Writer.TryWrite(((Batch<SlaveFact>)context.Request.GetArgument(2)!).Items);
        context.Result = Receipt.Taken;
    }

    private Task<Receipt> Finish() =>
        _slave.Report(_epoch, new Batch<AgentFact>(Guid.NewGuid(), 0, [new AgentFact.Updated(ASlave.Update(_framework, "t", TaskState.Finished, 1))]));

    private Task<ImmutableArray<SlaveFact>> CallWith<T>() => _told.Reader.ReadAllAsync().FirstAsync(facts => facts.Any(fact => fact is T)).AsTask().Soon();
}
