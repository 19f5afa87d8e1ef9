using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Fetcher;
using MesosOrleans.AgentHost.HealthChecks;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.AgentHost.Secrets;
using MesosOrleans.Executors;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Executors;

/// <summary>
/// Does what the machine decided: what is to be kept first, on the disk, then the rest in its order. What the masters are to be told waits until there is a session. Used by one loop.
/// A full disk is the exception: status updates go out before their checkpoints, because the space of a sandbox is freed only after its
/// task's end is acknowledged. No container starts until the checkpoints have caught up.
/// </summary>
internal sealed partial class EffectsService(
    CheckpointStore checkpoints, ContainerRunsService containers, TaskChecksService checks, ContainerSettings settings, IGarbageCollector collector, TimeProvider time,
    ILogger<EffectsService> log, FetcherCache? cache = null)
{
    private readonly List<AgentAction> _unsent = [];

    /// <summary>The volumes that a helper has read since their copy last started.</summary>
    private readonly ConcurrentDictionary<string, bool> _savedVolumes = [];

    private Func<SlaveInfo> _slave = () => throw new InvalidOperationException("nothing comes before there is a slave");
    private volatile IMasterReports? _reports;
    private volatile bool _hasBacklog, _hasFoundFullDisk;

    /// <summary>Whose work this is; with its ID from the first launch on.</summary>
    public Func<SlaveInfo> Slave { set => _slave = value; }

    /// <summary>From now on the masters can be told.</summary>
    public IMasterReports Reports { set => _reports = value; }

    /// <summary>True while checkpoints wait for disk space. Each group retries them, also an empty one.</summary>
    public bool HasBacklog => _hasBacklog;

    /// <summary>What <see cref="CheckDisk"/> found last.</summary>
    public bool HasFoundFullDisk => _hasFoundFullDisk;

    /// <summary>If the disk is full, starts to free space and returns why tasks are refused; else null. Safe for any thread.</summary>
    public LaunchFailure? CheckDisk()
    {
        _hasFoundFullDisk = _hasBacklog || DiskSpace.IsFull(settings.WorkDirectory);
        if (!_hasFoundFullDisk)
        {
            return null;
        }

        cache?.Clear();
        collector.Wake();
        return LaunchFailure.FullDisk(settings.WorkDirectory);
    }

    /// <summary>Call this before anything is written for a task, because a helper's secrets and checkpoints need the room too.</summary>
    public void TendSpareRoom(TaskInfo task)
    {
        if (!SpareRoom.Concerns(task)) return;

        var work = settings.WorkDirectory;
        SpareRoom.Keep(work);
        var lacksRoom = _hasBacklog || DiskSpace.LacksRoom(work);
        if (SpareRoom.IsMeantFor(task))
        {
            // The last piece is for the copy that a helper has stopped.
            if (lacksRoom) SpareRoom.Release(work, kept: 1);
            if (SpareRoom.VolumesOf(task).FirstOrDefault() is { } volume) _savedVolumes[volume] = true;
        }
        else if (SpareRoom.VolumesOf(task).Any(volume => _savedVolumes.TryRemove(volume, out _)) && lacksRoom)
        {
            SpareRoom.Release(work, kept: 0);
        }
    }

    /// <exception cref="IOException">A checkpoint failed, and not for lack of space. Nothing else of the group was done.</exception>
    public async Task CarryOut(AgentEffects effects)
    {
        if (effects.Checkpoints.Count > 0 || _hasBacklog)
        {
            // The disk may take its time; it is not for the caller's thread.
            await Task.Run(() => Write(effects.Checkpoints));
        }

        foreach (var action in effects.Actions)
        {
            CarryOut(action);
        }

        if (_reports is { } reports)
        {
            foreach (var action in _unsent)
            {
                Tell(reports, action);
            }

            _unsent.Clear();
        }
    }

    private void Write(List<CheckpointChange> changes)
    {
        var hadBacklog = _hasBacklog;
        _hasBacklog = !checkpoints.Write(_slave(), changes);
        if (_hasBacklog && !hadBacklog)
        {
            LogBacklog(log, settings.WorkDirectory);
            cache?.Clear();
            collector.Wake();
        }
        else if (hadBacklog && !_hasBacklog)
        {
            LogCaughtUp(log);
        }
    }

    private void CarryOut(AgentAction action)
    {
        switch (action)
        {
            case AgentAction.Start start:
                Start(start);
                break;
            case AgentAction.Kill kill:
                containers.Kill(kill.Container, kill.Grace);
                break;
            case AgentAction.Resize resize:
                containers.Resize(resize.Container, resize.Resources, resize.Limits);
                break;
            case AgentAction.Attach attach:
                _ = containers.AttachVolumes(attach, settings.UserOf(attach.Executor), settings.TeamOf(attach.Executor));
                break;
            case AgentAction.Detach detach:
                containers.DetachVolumes(detach.Container, detach.Task);
                break;
            case AgentAction.Send send:
                Send(send);
                break;
            case AgentAction.Close close:
                close.Connection.Close();
                break;
            case AgentAction.Check check:
                Start(check);
                break;
            case AgentAction.EndCheck end:
                checks.End(end.Task);
                break;
            case AgentAction.Discard discard:
                collector.Schedule(discard.Directory, time.GetUtcNow());
                _ = CheckDisk();
                break;
            default:
                _unsent.Add(action);
                break;
        }
    }

    private void Tell(IMasterReports reports, AgentAction action)
    {
        switch (action)
        {
            case AgentAction.Report { Update: var update }:
                LogChanged(log, update.FrameworkId.Value, update.Status.TaskId.Value, update.Status.State.WireName(), update.Status.Message ?? "");
                reports.Report(update);
                break;
            case AgentAction.Exited exited:
                reports.Exited(exited.Framework, exited.Executor, exited.Status);
                break;
            case AgentAction.Tell tell:
                reports.Tell(tell.Framework, tell.Executor, tell.Data);
                break;
        }
    }

    private void Send(AgentAction.Send send)
    {
        try
        {
            send.Connection.Send(send.Event switch
            {
                ExecutorEvent.Launch { Task.Secrets: not null } launch => new ExecutorEvent.Launch(settings.Vault.Resolve(launch.Task)),
                ExecutorEvent.LaunchGroup group => new ExecutorEvent.LaunchGroup([.. group.Tasks.Select(task => Sent(task, group))]),
                var other => other,
            });
        }
        catch (IOException e)
        {
            // The executor subscribes again without the task, which is then reported lost.
            LogSecretLost(log, e.Message);
            send.Connection.Close();
        }
    }

    /// <summary>The secrets of a task with a nested container go to that container alone.</summary>
    private TaskInfo Sent(TaskInfo task, ExecutorEvent.LaunchGroup group)
    {
        task = task.Isolation == GroupIsolation.Container ? task with { Command = null } : settings.Vault.Resolve(task);
        return task.Executor?.Type is ExecutorType.Default ? GroupTasks.ForExecutor(task, group.Tasks.Length) : task;
    }

    private HealthTarget TargetOf(AgentAction.Check check)
    {
        try
        {
            return settings.TargetOf(check.Executor, check.Task, check.IsJudged);
        }
        catch (IOException e)
        {
            // Most checks do not need the secret, and a task must not go unchecked.
            LogSecretLost(log, e.Message);
            return (settings with { Vault = null }).TargetOf(check.Executor, check.Task, check.IsJudged);
        }
    }

    private void Start(AgentAction.Check check)
    {
        var target = TargetOf(check);
        if (target.Check.Command is { User.Length: > 0 } or { Uris.IsEmpty: false })
        {
            LogCheckFieldsIgnored(log, check.Task.Id.Value);
        }

        checks.Start(check.Task, check.IsJudged, target);
    }

    private void Start(AgentAction.Start start)
    {
        var executor = start.Executor;
        if (CheckDisk() is { } refusal && !MayUseSpareRoom(start.Task))
        {
            LogRefused(log, start.Task.TaskId.Value, refusal.Message);
            containers.Refuse(executor.Container, refusal);
            return;
        }

        collector.Unschedule(executor.Sandbox.Directory);
        var run = new RunKey(executor.Framework.Id, executor.Id, executor.Container);
        try
        {
            var spec = settings.SpecOf(start, () => checkpoints.RunDirectory(_slave().Id!.Value, run));
            containers.Start(executor.Sandbox, spec, start.Volumes);
        }
        catch (IOException e) when (start.Task.Secrets is not null)
        {
            containers.Refuse(executor.Container, new($"The task could not be started: {e.Message}"));
        }
    }

    /// <summary>A copy may too, because a backup or an export may have stopped it.</summary>
    private bool MayUseSpareRoom(TaskInfo task) => SpareRoom.Concerns(task) && !_hasBacklog && !DiskSpace.LacksRoom(settings.WorkDirectory);

    [LoggerMessage(210, LogLevel.Warning, "Task {TaskId}: 'user' and 'uris' of a check's command have no effect; set them on the task")]
    private static partial void LogCheckFieldsIgnored(ILogger log, string taskId);

    [LoggerMessage(7310, LogLevel.Warning, "A launch or check failed to read a secret: {Reason}")]
    private static partial void LogSecretLost(ILogger log, string reason);

    [LoggerMessage(211, LogLevel.Warning, "The disk of {Directory} is full: checkpoints wait in memory, and new tasks are refused")]
    private static partial void LogBacklog(ILogger log, string directory);

    [LoggerMessage(212, LogLevel.Information, "No checkpoints wait for disk space any more")]
    private static partial void LogCaughtUp(ILogger log);

    [LoggerMessage(213, LogLevel.Warning, "Task {TaskId}: {Reason}")]
    private static partial void LogRefused(ILogger log, string taskId, string reason);

    [LoggerMessage(200, LogLevel.Debug, "Task {TaskId} of framework {FrameworkId} is {State} {Reason}")]
    private static partial void LogChanged(ILogger log, string frameworkId, string taskId, string state, string reason);
}
