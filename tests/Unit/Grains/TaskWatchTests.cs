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
    private volatile bool _frameworkHasGone;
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
        await _silo.WakesUntil("the task runs", async () =>
        {
            _silo.Time.Advance(TimeSpan.FromMilliseconds(500));
            return (await _task.Status().Soon())?.State == TaskState.Running;
        });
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
        var view = (await _framework.Describe().Soon())!;
        var killed = Assert.Single(view.Tasks) with { State = TaskState.Killed };
        await _silo.Grains.Registrar().RemoveFramework(killed.FrameworkId, view with { Tasks = [], CompletedTasks = [killed] }).Soon();
        _frameworkHasGone = true;

        Assert.Equal(TaskState.Killed, (await _task.Status().Soon())?.State);
    }

    async Task IIncomingGrainCallFilter.Invoke(IIncomingGrainCallContext context)
    {
        await context.Invoke();
        if (context is not { Grain: FrameworkGrain, Result: TaskSummary answer }) return;

        if (_frameworkHasGone) context.Result = null;
        if (_endOvertakesAnswer) await _task.Changed(answer with { State = TaskState.Killed });
    }
}
