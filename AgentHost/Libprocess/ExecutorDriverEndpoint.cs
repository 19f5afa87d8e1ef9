using System.Collections.Immutable;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Http.Executors;
using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Wire;

namespace MesosOrleans.AgentHost.Libprocess;

/// <summary>
/// Adapts executors built on libmesos to <see cref="IExecutorCalls"/>. They have no token, so each connection must come from the
/// executor's own container or user. A driver sends every message once, and repeats only when it is asked to reconnect.
/// </summary>
internal sealed class ExecutorDriverEndpoint(
    LibprocessTransport transport, ExecutorService executors, IExecutorCalls calls, ExecutorPidStore pids, ContainerSettings settings,
    TimeProvider time, ExecutorPeerCheck? peers = null)
{
    public const string Actor = "slave(1)";

    /// <summary>The messages of <see cref="Map"/>. An executor may run as any user.</summary>
    public static readonly IReadOnlyList<string> Messages =
    [
        ExecutorMessages.RegisterExecutor.Name, ExecutorMessages.ReregisterExecutor.Name, TaskMessages.StatusUpdate.Name,
        TaskMessages.ExecutorToFramework.Name,
    ];

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    /// <summary>The last update of an executor that exits may arrive after the end of its link.</summary>
    private static readonly TimeSpan DisconnectDelay = TimeSpan.FromSeconds(2);

    private readonly TaskCompletionSource<Func<SlaveInfo>> _recovered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Pid Agent => Pid.Parse(settings.AgentPid);

    public void Map()
    {
        transport.Handle(Actor, ExecutorMessages.RegisterExecutor, (sender, it) => Register(sender, it.FrameworkId, it.ExecutorId, null));
        transport.Handle(Actor, ExecutorMessages.ReregisterExecutor, (sender, it) => Register(sender, it.FrameworkId, it.ExecutorId, it));
        transport.Handle(Actor, TaskMessages.StatusUpdate, (sender, it) => Update(sender, it.Update));
        transport.Handle(Actor, TaskMessages.ExecutorToFramework, async (sender, it) =>
        {
            await Admit(sender, it.FrameworkId, it.ExecutorId);
            calls.Message(it.FrameworkId, it.ExecutorId, it.Data);
        });
    }

    /// <summary>Call this after recovery. It asks the executors of the previous agent process to register again.</summary>
    public void Open(Func<SlaveInfo> slave)
    {
        _recovered.SetResult(slave);
        foreach (var executor in executors.Read(machine => machine.Table.LiveExecutors.ToArray()))
        {
            if (slave().Id is { } id && pids.Read(id, executor) is { } pid)
            {
                Reconnect(id, pid);
            }
        }
    }

    private void Reconnect(SlaveId slave, Pid executor)
    {
        using var link = transport.Link(executor);
        link.Send(Agent, executor, ExecutorMessages.ReconnectExecutor, new(slave));
    }

    private async ValueTask Register(Sender sender, FrameworkId framework, ExecutorId id, ReregisterExecutorMessage? again)
    {
        var executor = await Admit(sender, framework, id);
        var slave = (await _recovered.Task)().Id!.Value;
        ImmutableArray<StatusUpdate> updates = [.. (again?.Updates ?? []).Select(update => Translate(executor, update))];
        pids.Write(slave, executor, sender.Pid);
        var link = transport.Link(sender.Pid);
        var connection = new ExecutorLink(link, Agent, sender.Pid, slave, executor)
        {
            IsReturning = again is not null,
            Fail = (task, reason) => Fail(executor, task, reason),
        };
        if (calls.Subscribe(framework, id, again?.Tasks ?? [], updates, connection) is not ExecutorAnswer.Accepted)
        {
            link.Send(Agent, sender.Pid, ExecutorMessages.ShutdownExecutor, new());
            link.Dispose();
        }

        _ = Watch();

        async Task Watch()
        {
            if (await link.Closed is not { } reason)
            {
                return;
            }

            await Task.Delay(DisconnectDelay, time);
            if (executors.Read(_ => executor.Connection == connection && executor.State == ExecutorState.Running))
            {
                transport.Warn(sender.Source, $"the link to executor {id} at {sender.Pid} broke: {reason}");
                calls.Disconnected(framework, id, connection);
                Reconnect(slave, sender.Pid);
            }
        }
    }

    private async ValueTask Update(Sender sender, LibprocessUpdate message)
    {
        var id = message.ExecutorId ?? throw new MessageException("Expecting 'update.executor_id' to be present");
        var update = Translate(await Admit(sender, message.FrameworkId, id), message);
        // A refusal is known at once. The checkpoint is not awaited, because the acknowledgement reports it.
        while (calls.Update(message.FrameworkId, id, update) is { IsCompletedSuccessfully: true, Result: ExecutorAnswer.SchedulerBehind })
        {
            await Task.Delay(RetryInterval, time);
        }
    }

    private void Fail(AgentExecutor executor, TaskId task, string reason)
    {
        var status = new TaskStatusMessage { TaskId = task, State = ToldState.Failed, Message = reason };
        var update = new LibprocessUpdate(executor.Framework.Id, status, Timestamp: 0) { Uuid = Guid.NewGuid() };
        _ = calls.Update(executor.Framework.Id, executor.Id, Translate(executor, update));
    }

    private async ValueTask<AgentExecutor> Admit(Sender sender, FrameworkId framework, ExecutorId id)
    {
        await _recovered.Task;
        var executor = executors.Read(machine => machine.Table.Find(framework, id))
            ?? throw new MessageException($"executor {id} of framework {framework} is not running here");
        return peers is null || await peers.Admits(sender.Socket, framework, id, CancellationToken.None)
            ? executor
            : throw new MessageException($"the connection is not from the container or user of executor {id} of framework {framework}");
    }

    private StatusUpdate Translate(AgentExecutor executor, LibprocessUpdate message)
    {
        var uuid = message.Uuid?.ToByteArray(bigEndian: true) ?? [];
        var call = new ExecutorCall
        {
            FrameworkId = executor.Framework.Id,
            ExecutorId = executor.Id,
            Type = ExecutorCallType.Update,
            Update = new(message.ToStatus() with { ExecutorId = executor.Id, Source = TaskStatusSource.Executor, Uuid = [.. uuid] }),
        };
        return ExecutorCallRules.Objection(call) is { } objection
            ? throw new MessageException(objection)
            : ExecutorCallRules.Update(call, call.Update, time.GetUtcNow());
    }
}
