using MesosOrleans.Allocation;
using MesosOrleans.Frameworks;
using MesosOrleans.Sessions;
using MesosOrleans.Slaves;
using MesosOrleans.Tests.Unit.Sessions;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>What becomes of the offers of a framework that ends. The silo's time stands.</summary>
public sealed class EndedFrameworkTests : IAsyncLifetime, IIncomingGrainCallFilter
{
    private readonly SilentAgent _agent = new();
    private readonly WatchingScheduler _scheduler = new(_ => { });
    private readonly TaskCompletionSource<SlaveFact.Offered> _offered = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _removed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _held = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _goOn = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string? _holds;
    private OneSilo _silo = null!;
    private IFrameworkGrain _framework = null!;
    private Epoch _epoch;

    /// <summary>A framework holds the offer of a slave.</summary>
    public async ValueTask InitializeAsync()
    {
        _silo = await OneSilo.Start(new MasterSettings(), this);
        var grains = _silo.Grains;
        var id = await grains.Registrar().AddFramework();
        _framework = grains.Framework(id);
        var subscription = new SchedulerSubscription { Info = ASlave.Framework(id), Scheduler = Guid.NewGuid(), First = true };
        _epoch = (await _framework.Subscribe(subscription, grains.CreateObjectReference<ISchedulerObserver>(_scheduler))).Epoch;
        var info = ASlave.Info() with { Id = (await grains.Registrar().Admit(Guid.NewGuid(), ASlave.Info() with { Id = null })).SlaveId };
        await grains.Slave(info.Id!.Value).Register(new AgentRegistration { Info = info, IsFirst = true }, grains.CreateObjectReference<IAgentObserver>(_agent));
        await grains.Allocator().Wake();
        await _offered.Task.Soon();
    }

    public ValueTask DisposeAsync()
    {
        _goOn.TrySetResult();
        return _silo.DisposeAsync();
    }

    [Fact]
    public async Task The_allocator_hears_of_the_end_before_the_slaves_have_answered()
    {
        _holds = nameof(ISlaveGrain.Submit);
        var teardown = _framework.Teardown(_epoch);

        await Task.WhenAll(_held.Task, _removed.Task).Soon();

        Assert.False(teardown.IsCompleted);
        _goOn.SetResult();
        await teardown.Soon();
    }

    [Fact]
    public async Task Who_has_ended_the_framework_does_not_read_its_record_for_a_late_offer()
    {
        await _framework.Teardown(_epoch);
        var (offered, planted) = (await _offered.Task, new GrainState<FrameworkState>());
        await _silo.FrameworkRecords.ReadStateAsync("framework", _framework.GetGrainId(), planted);
        planted.State = new FrameworkState { Info = ASlave.Framework(offered.Offer.FrameworkId) };
        await _silo.FrameworkRecords.WriteStateAsync("framework", _framework.GetGrainId(), planted);

        Assert.Equal(Receipt.Gone, await Report(offered));
    }

    [Fact]
    public async Task A_late_offer_is_told_to_the_allocator_and_refused_without_waiting_for_it()
    {
        await _framework.Teardown(_epoch);
        _holds = nameof(IAllocatorGrain.RemoveFramework);

        Assert.Equal(Receipt.Gone, await Report(await _offered.Task));
        await _held.Task.Soon();
    }

    async Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        if (context.MethodName == _holds)
        {
            _held.TrySetResult();
            await _goOn.Task;
        }

        await context.Invoke();
        if (context is { Grain: AllocatorGrain, MethodName: nameof(IAllocatorGrain.RemoveFramework) })
        {
            _removed.TrySetResult();
        }
        else if (context is { Grain: FrameworkGrain, MethodName: nameof(IFrameworkGrain.Report) } && context.Request.GetArgument(2) is Batch<SlaveFact> { Items: [.., SlaveFact.Offered offered] })
        {
            _offered.TrySetResult(offered);
        }
    }

    private Task<Receipt> Report(SlaveFact.Offered offered) => _framework.Report(offered.Offer.SlaveId, 0, new Batch<SlaveFact>(Guid.NewGuid(), 0, [offered])).Soon();
}
