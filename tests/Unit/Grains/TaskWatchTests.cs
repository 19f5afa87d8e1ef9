using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Tasks;
using MesosOrleans.Tests.Unit.Sessions;
using MesosOrleans.Tests.Unit.Slaves;
using Xunit;

namespace MesosOrleans.Tests.Unit.Grains;

/// <summary>Whoever waits for a task learns of its end, in whatever order the messages arrive.</summary>
public sealed class TaskWatchTests : IAsyncLifetime, IIncomingGrainCallFilter
{
    private readonly SilentAgent _agent = new();
    private readonly WatchingScheduler _scheduler = new(_ => { });
    private volatile bool _losesChanges;
    private volatile bool _endOvertakesAnswer;
    private OneSilo _silo = null!;
    private IFrameworkGrain _framework = null!;
    private ITaskGrain _task = null!;

    public async ValueTask InitializeAsync()
    {
        _silo = await OneSilo.Start(new MasterSettings { SlavePingTimeout = TimeSpan.FromHours(1) }, this);
        var grains = _silo.Grains;
        await _silo.WakesUntil("the registrar has looked at its registry", () => Task.FromResult(true));
        var id = await grains.Registrar().AddFramework();
        var running = ASlave.Shown(id, "t");
        (_framework, _task) = (grains.Framework(id), grains.Task(id, running.TaskId));
        var lasting = ASlave.Framework(id) with { FailoverTimeout = 1e6 };
        var subscription = new SchedulerSubscription { Info = lasting, Scheduler = Guid.NewGuid(), First = true };
        await _framework.Subscribe(subscription, grains.CreateObjectReference<ISchedulerObserver>(_scheduler));

        var info = ASlave.Info() with { Id = (await grains.Registrar().Admit(Guid.NewGuid(), ASlave.Info())).SlaveId };
        var slave = grains.Slave(info.Id!.Value);
        var registration = new AgentRegistration { Info = info, Number = 1, Tasks = [running] };
        await slave.Confirm((await slave.Register(registration, grains.CreateObjectReference<IAgentObserver>(_agent))).Epoch);
        await TimePassesUntil("the task runs", async () => (await _task.Status().Soon())?.State == TaskState.Running);
    }

    public ValueTask DisposeAsync() => _silo.DisposeAsync();

    [Fact]
    public async Task An_end_that_overtakes_the_frameworks_answer_is_kept()
    {
        _endOvertakesAnswer = true;

        Assert.Equal(TaskState.Killed, (await _task.Status().Soon())?.State);
    }

    [Fact]
    public async Task A_lost_end_is_found_after_the_framework_has_gone()
    {
        _losesChanges = true;
        var end = _framework.Shutdown(asker: null);
        await TimePassesUntil("the framework has ended", () => Task.FromResult(end.IsCompleted));
        await TimePassesUntil("its grain has gone", async () => await _framework.FindTask(new TaskId("t"), null).Soon() is null);

        Assert.Equal(TaskState.Killed, (await _task.Status().Soon())?.State);
    }

    async Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        if (_losesChanges && context.Grain is TaskGrain && context.MethodName == nameof(ITaskGrain.Changed)) return;

        await context.Invoke();
        if (_endOvertakesAnswer && context is { Grain: FrameworkGrain, Result: TaskSummary answer })
            await _task.Changed(answer with { State = TaskState.Killed });
    }

    private Task TimePassesUntil(string expected, Func<Task<bool>> condition) => _silo.WakesUntil(expected, () =>
    {
        _silo.Time.Advance(TimeSpan.FromMilliseconds(100));
        return condition();
    }).Soon();
}
