using System.Collections.Immutable;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// The agent's machine among those who call it: the session, executors, containers, the clock. A call steps the machine and returns; what was decided is carried out afterwards, in order, by one loop
/// (<see cref="Run"/>): first what must be on disk, as one group, then the rest. So calls never wait for a disk, and the groups grow with the load.
/// </summary>
internal sealed partial class ExecutorService : IAgentWork, IExecutorCalls, IContainerEvents, IHealthEvents, IDisposable
{
    /// <summary>A timer takes some weeks at most; what is due later is looked at again.</summary>
    private static readonly TimeSpan LongestRest = TimeSpan.FromDays(1);

    private static readonly TimeSpan BacklogRetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan DetachTimeout = TimeSpan.FromSeconds(15);

    private readonly AgentRules _rules;
    private readonly AgentMachine _machine;
    private readonly ContainerRunsService _containers;
    private readonly EffectsService _effects;
    private readonly TimeProvider _time;
    private readonly IgnoredFieldsLog? _ignored;
    private readonly SecretVault? _vault;
    private readonly Networks.NetworkTable? _networks;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _wake = new(0);
    private Group _pending = new();
    private Func<SlaveInfo>? _slave;

    public ExecutorService(
        AgentRules rules, ContainerRunsService containers, TaskChecksService checks, EffectsService effects, TimeProvider time,
        IgnoredFieldsLog? ignored = null, SecretVault? vault = null, Networks.NetworkTable? networks = null)
    {
        (_ignored, _vault, _networks) = (ignored, vault, networks);
        (_rules, _containers, _effects, _time) = (rules, containers, effects, time);
        _machine = new AgentMachine(rules, () => new ContainerId(Guid.NewGuid().ToString()), Guid.NewGuid);
        containers.Begin(this);
        checks.Begin(this);
    }

    /// <summary>Looks at what runs while nothing changes it.</summary>
    public T Read<T>(Func<AgentMachine, T> look)
    {
        lock (_gate)
        {
            return look(_machine);
        }
    }

    /// <summary>Decides and returns; the effects follow.</summary>
    public T Step<T>(Func<AgentMachine, DateTimeOffset, AgentEffects, T> step)
    {
        T answer;
        lock (_gate)
        {
            answer = step(_machine, _time.GetUtcNow(), _pending.Effects);
        }

        _wake.Release();
        return answer;
    }

    public void Step(Action<AgentMachine, DateTimeOffset, AgentEffects> step) => Step((machine, now, effects) =>
    {
        step(machine, now, effects);
        return true;
    });

    /// <summary>What was recovered is in place: executors may subscribe.</summary>
    public void Open(Func<SlaveInfo> slave)
    {
        lock (_gate)
        {
            _slave = slave;
            SweepSecrets();
        }
    }

    /// <summary>Carries out what is decided, until cancelled.</summary>
    /// <exception cref="IOException">What must be kept cannot be written. The agent cannot go on.</exception>
    public async Task Run(CancellationToken cancel)
    {
        while (!cancel.IsCancellationRequested)
        {
            var group = Next();
            try
            {
                await _effects.CarryOut(group.Effects);
                if (_vault is { IsEmpty: false } && group.Effects.Actions.Exists(EndsWork)) SweepSecrets();
                group.Durable.SetResult();
            }
            catch (Exception e)
            {
                group.Durable.SetException(e);
                throw;
            }

            await Rest(cancel);
        }
    }

    bool IExecutorCalls.IsReadyToReconnect => Read(_ => _slave is not null);

    bool IAgentWork.IsBehind => _containers.IsBehind;

    void IAgentWork.Launch(FrameworkInfo framework, TaskInfo task, ImmutableArray<TaskInfo> others) =>
        Launch(framework, task, others, needsRunningExecutor: false);

    void IAgentWork.AddToExecutor(FrameworkInfo framework, TaskInfo task, ImmutableArray<TaskInfo> others) =>
        Launch(framework, task, others, needsRunningExecutor: true);

    private void Launch(FrameworkInfo framework, TaskInfo task, ImmutableArray<TaskInfo> others, bool needsRunningExecutor)
    {
        _effects.TendSpareRoom(task);

        // A task that needs a new container is refused when that is to start, so that the executor's end is reported too.
        var refusal = task.Executor is null ? null : _effects.CheckDisk();
        Step((machine, now, effects) =>
        {
            if (_vault is not null && (task.Secrets is not null || others.Any(other => other.Secrets is not null)))
            {
                (task, others) = (_vault.Take(task), [.. others.Select(_vault.Take)]);
                var lack = task.Executor is null ? null : others.Prepend(task).Select(_vault.FailureOf).FirstOrDefault(f => f is not null);
                refusal ??= lack is null ? null : new(lack);
            }

            ReadOnlySpan<TaskInfo> tasks = [task, .. others];
            if (needsRunningExecutor && machine.Refusals.RefuseIfExecutorIsGone(framework, tasks, now, effects)) return;

            if (refusal is null || !machine.Refusals.RefuseIfExecutorExists(framework.Id!.Value, tasks, refusal, now, effects))
            {
                machine.Launches.Launch(framework, tasks, now, effects);
            }
        });
        _ignored?.Warn(framework.Id!.Value, [task, .. others]);
    }

    void IAgentWork.Kill(FrameworkId framework, TaskId task, KillPolicy? policy) =>
        Step((machine, now, effects) => machine.Kills.Kill(framework, task, policy, now, effects));

    void IAgentWork.Drain(FrameworkId framework, TaskId task, TimeSpan? atMost) =>
        Step((machine, now, effects) => machine.Kills.Drain(framework, task, atMost, now, effects));

    void IAgentWork.Forget(FrameworkId framework, TaskId task) =>
        Step((machine, _, effects) => machine.Table.Forget(framework, task, effects));

    void IAgentWork.Acknowledge(FrameworkId framework, TaskId task, Guid uuid) =>
        Step((machine, _, effects) => machine.Table.Acknowledge(framework, task, uuid, effects));

    void IAgentWork.Message(FrameworkId framework, ExecutorId executor, ImmutableArray<byte> data) =>
        Step((machine, _, effects) => machine.Sessions.Tell(framework, executor, data, effects));

    void IAgentWork.ShutdownExecutor(FrameworkId framework, ExecutorId executor) =>
        Step((machine, now, effects) => machine.Shutdowns.ShutdownExecutor(framework, executor, now, effects));

    void IAgentWork.ShutdownFramework(FrameworkId framework) =>
        Step((machine, now, effects) => machine.Shutdowns.ShutdownFramework(framework, now, effects));

    Task IAgentWork.Settle() => Step((_, _, _) => _pending.Durable.Task);

    ImmutableArray<TaskSummary> IAgentWork.History() => Read(machine => machine.Table.History(AgentRegistration.HistoryMax));

    void IContainerEvents.Starting(ContainerId container) => Step((machine, now, _) =>
    {
        machine.Table.Find(container)?.SetNetworks(_networks?.InfosOf(container) ?? []);
        machine.Containers.Starting(container, now);
    });

    void IContainerEvents.Started(IContainer container) => Step((machine, now, effects) =>
    {
        machine.Table.Find(container.Id)?.SetAddresses(container.Addresses);
        machine.Containers.Started(container.Id, now, effects, container.Pid);
    });

    void IContainerEvents.Attached(AgentAction.Attach attach, string? failure) =>
        Step((machine, now, effects) => machine.Launches.Attached(attach, failure, now, effects));

    Task IContainerEvents.Ended(ContainerId container, ContainerTermination end, string? errors) => Step((machine, now, effects) =>
    {
        machine.Containers.Ended(container, end, errors, now, effects);
        return _pending.Durable.Task;
    });

    void IHealthEvents.Checked(AgentTask task, string? problem, string? output) =>
        Step((machine, now, effects) => machine.Checks.Checked(task, problem, now, effects, output));

    void IHealthEvents.Found(AgentTask task, CheckFinding finding) =>
        Step((machine, now, effects) => machine.Checks.Found(task, finding, now, effects));

    ExecutorAnswer IExecutorCalls.Subscribe(
        FrameworkId framework, ExecutorId executor, ImmutableArray<TaskInfo> unacknowledgedTasks, ImmutableArray<StatusUpdate> unacknowledgedUpdates,
        IExecutorConnection connection) => Step((machine, now, effects) => _slave is { } slave
            ? machine.Sessions.Subscribe(slave(), framework, executor, unacknowledgedTasks, unacknowledgedUpdates, connection, now, effects)
            : ExecutorAnswer.NotReady);

    async Task<ExecutorAnswer> IExecutorCalls.Update(FrameworkId framework, ExecutorId executor, StatusUpdate update)
    {
        var (answer, durable) = Step((machine, now, effects) => _slave is not null
            ? (machine.Sessions.Update(framework, executor, update, now, effects), _pending.Durable.Task)
            : (ExecutorAnswer.NotReady, Task.CompletedTask));
        if (answer == ExecutorAnswer.Accepted)
        {
            await durable;
        }

        return answer;
    }

    ExecutorAnswer IExecutorCalls.Message(FrameworkId framework, ExecutorId executor, ImmutableArray<byte> data) => Step((machine, _, effects) =>
        _slave is not null ? machine.Sessions.Message(framework, executor, data, effects) : ExecutorAnswer.NotReady);

    void IExecutorCalls.Disconnected(FrameworkId framework, ExecutorId executor, IExecutorConnection connection) =>
        Step((machine, _, _) => machine.Sessions.Disconnected(framework, executor, connection));

    /// <summary>Ends executors, and waits until their containers have ended.</summary>
    /// <param name="all">False: those of checkpointing frameworks go on.</param>
    /// <param name="patience">Containers that still run after this time are killed.</param>
    public async Task EndAll(bool all, TimeSpan patience)
    {
        Step((machine, now, effects) => machine.Shutdowns.ShutdownAll(all, now, effects));
        await _containers.Close();
        await AwaitEnds(patience);
        foreach (var container in Terminating())
        {
            _containers.Kill(container, TimeSpan.Zero);
        }

        // A network would stay taken until the next start if it is half made or half released, or if its container is slow to die.
        var killedAt = _time.GetTimestamp();
        await AwaitEnds(DetachTimeout);
        while (_containers.IsAttaching && _time.GetElapsedTime(killedAt) < DetachTimeout)
        {
            await Task.Delay(Look, _time);
        }

        SweepSecrets();
    }

    private static bool EndsWork(AgentAction action) => action is AgentAction.Exited or AgentAction.Discard
        || (action is AgentAction.Report report && report.Update.Status.State.IsTerminal());

    private void SweepSecrets()
    {
        lock (_gate)
        {
            // Until recovery has ended, the table lacks tasks that run.
            if (_vault is not { IsEmpty: false } || _slave is null) return;
            _vault.Sweep(_machine.Table.LiveExecutors.Where(executor => executor.State != ExecutorState.Terminated)
                .SelectMany(executor => executor.Queued.Values.Concat(executor.Launched.Values).Select(task => task.Info)
                    .Where(task => task.Secrets is not null)
                    .SelectMany(task => new[] { $"{task.Secrets!.Id}", NestedRules.IdOf(executor.Container, task.TaskId).Value })
                    .Append(executor.Container.Value)).ToHashSet());
        }
    }

    // A task that arrives during the shutdown never starts, so the agent does not wait for it.
    private ContainerId[] Terminating() => Read(machine => machine.Table.LiveExecutors
        .Where(executor => executor.State == ExecutorState.Terminating).Select(executor => executor.Container)
        .Where(container => _containers.Find(container) is not null).ToArray());

    private async Task AwaitEnds(TimeSpan timeout)
    {
        var began = _time.GetTimestamp();
        while (_time.GetElapsedTime(began) < timeout && (Terminating().Length > 0 || _containers.IsReleasing))
        {
            await Task.Delay(Look, _time);
        }
    }

    public void Dispose() => _wake.Dispose();

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(20);

    private Group Next()
    {
        lock (_gate)
        {
            // Wakes of before: what they were for is in this group.
            while (_wake.Wait(0, CancellationToken.None))
            {
            }

            _machine.Tick(_time.GetUtcNow(), _pending.Effects);
            var next = _pending;
            _pending = new Group();
            return next;
        }
    }

    private async Task Rest(CancellationToken cancel)
    {
        var due = Read(machine => machine.NextDeadline);
        if (_effects.HasBacklog)
        {
            var retry = _time.GetUtcNow() + BacklogRetryInterval;
            due = due < retry ? due : retry;
        }

        var pause = due is null ? Timeout.InfiniteTimeSpan : due.Value - _time.GetUtcNow();
        if (due is not null && pause <= TimeSpan.Zero)
        {
            return;
        }

        using var timer = due is null ? new CancellationTokenSource() : new CancellationTokenSource(pause < LongestRest ? pause : LongestRest, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancel, timer.Token);
        try
        {
            await _wake.WaitAsync(either.Token);
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            // The deadline has come, or the end.
        }
    }

    /// <summary>What was decided since the loop looked last.</summary>
    private sealed class Group
    {
        public AgentEffects Effects { get; } = new();

        public TaskCompletionSource Durable { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
