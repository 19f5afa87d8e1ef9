using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>The life of one copy after its launch.</summary>
internal sealed class CopyRules(ServiceTable table, VolumeReleases releases, RouteExport routes, UsageLedger usage)
{
    /// <summary>The time from a copy's withdrawal to its kill. traefik applies a change up to 2 s after the event.</summary>
    public static readonly TimeSpan WithdrawalTime = TimeSpan.FromSeconds(3);

    /// <summary>The time that load balancers get to find another silo.</summary>
    private static readonly TimeSpan ReconnectTime = TimeSpan.FromSeconds(7);

    /// <summary>A router hears of a withdrawal through its agent, which may be restarting.</summary>
    private static readonly TimeSpan MaxRouterWait = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan KillRetry = TimeSpan.FromSeconds(30), LaunchTimeout = TimeSpan.FromMinutes(15);

    /// <summary>What <see cref="WithdrawalTime"/> leaves to a load balancer for reading the tasks.</summary>
    private static readonly TimeSpan ReadTime = TimeSpan.FromSeconds(1);

    private readonly HashSet<CopyState> _withdrawn = [], _awaitingKill = [];
    private DateTimeOffset _killsDelayedUntil;

    public void Update(CopyState copy, TaskStatus status)
    {
        var isExcused = CountRefusal(copy, status);
        if (copy.Task.Containers.IsEmpty)
        {
            UpdateWhole(copy, status, !isExcused && IsFailure(copy, status));
            return;
        }

        // The failure counts at once, so that the replacement backs off although the other containers are still stopping.
        var hadFailed = copy.Task.Containers.Any(one => one.IsCause);
        table.Put(copy, PodStatusFold.Apply(copy, status, table.Now));
        if (!hadFailed && !isExcused && copy.Task.Containers.FirstOrDefault(one => one.IsCause) is { } cause)
        {
            RecordFailure(copy, copy.Task with { State = cause.State, Message = PodStatusFold.Describe(cause) });
        }

        UpdateWhole(copy, PodStatusFold.StatusOf(copy.Task, status), isFailure: false);
    }

    /// <summary>Returns whether the status is an agent's refusal that costs the service nothing.</summary>
    private static bool CountRefusal(CopyState copy, TaskStatus status)
    {
        if (status.State == TaskState.Running && copy.Task.StartedAt is null) copy.Service.Refusals = 0;
        if (!AgentRefusals.IsRefusal(status)) return false;

        // One launch may put many copies on the agent.
        copy.Service.Refusals++;
        return copy.Service.Refusals <= (long)AgentRefusals.MaxFree * Math.Max(1, copy.Service.Wanted);
    }

    private void UpdateWhole(CopyState copy, TaskStatus status, bool isFailure)
    {
        // Unreachable without an agent is TASK_UNKNOWN.
        if (status.State.IsTerminal() || status is { State: TaskState.Unreachable, SlaveId: null })
        {
            End(copy, status.State.IsTerminal() ? status.State : TaskState.Lost, StatusText.Of(status), isFailure);
            return;
        }

        if (!copy.IsConfirmed)
        {
            copy.IsConfirmed = true;
            table.Touch(copy.Service);
        }

        var (record, task) = (copy.Record, copy.Task);
        if (status.State is TaskState.Staging or TaskState.Starting && task.State is TaskState.Running or TaskState.Killing)
        {
            return;
        }

        ImmutableArray<string> addresses =
        [
            .. (status.ContainerStatus?.NetworkInfos ?? []).SelectMany(network => network.IpAddresses)
                .Select(one => one.IpAddress).OfType<string>(),
        ];
        table.Put(copy, record with
        {
            Task = task with
            {
                State = status.State,
                StartedAt = task.StartedAt ?? (status.State == TaskState.Running ? table.Now : null),
                IpAddresses = addresses.IsEmpty || addresses.SequenceEqual(task.IpAddresses) ? task.IpAddresses : addresses,
                Message = status.IsReconciliation ? task.Message : status.Message,
                CheckResult = status.CheckStatus ?? task.CheckResult,
                SecretVersions = TaskSecrets.VersionsIn(status) is [_, ..] versions && !versions.SequenceEqual(task.SecretVersions)
                    ? [.. versions]
                    : task.SecretVersions,
            },
            IsStopping = record.IsStopping || status.State == TaskState.Killing,
            HasReachedAgent = record.HasReachedAgent || status.State is TaskState.Starting or TaskState.Running,
            UnreachableSince = status.State == TaskState.Unreachable ? record.UnreachableSince ?? table.Now : null,
        });
        if (task.State != status.State || task.IpAddresses != copy.Task.IpAddresses)
        {
            table.Raise(ServiceEventType.StatusUpdate, copy);
        }
    }

    /// <summary>Withdraws the copy from readers. <see cref="Tend"/> kills it later.</summary>
    public void Stop(CopyState copy, bool wipe = false) =>
        table.Put(copy, copy.Record with { IsStopping = !copy.HasEnded, IsWiped = wipe || copy.Record.IsWiped });

    public void Fail(CopyState copy, string message)
    {
        RecordFailure(copy, copy.Task with { State = TaskState.Killed, Message = message });
        copy.StopReason ??= $"by the scheduler: {message}";
        Stop(copy);
    }

    /// <summary>Does what is due for the copy.</summary>
    public void Tend(CopyState copy)
    {
        var isInDoubt = copy is { Record.UnreachableSince: not null }
            or { HasEnded: true, HasVolumes: true, Record: { HasReachedAgent: false } or { IsSuperseded: true } };

        // A person may end a dispute by destroying one of its volumes, which only their agent's view shows.
        var isDisputed = copy.HasEnded && copy.Service.Disputed.Contains(copy.Number);
        table.SetInDoubt(copy, isInDoubt || isDisputed);
        if (copy.HasEnded)
        {
            ForgetUnlessResident(copy);
        }
        else if (copy.Record.UnreachableSince is { } since)
        {
            if (copy.Record.IsWiped || (copy.Task.VolumeIds.IsEmpty && (copy.Record.IsStopping || IsExpunged(copy, since))))
            {
                // If it comes back, it is killed as an unknown task.
                table.Turn.Kill(copy.Task, reason: null);
                End(copy, TaskState.Lost, "The agent is unreachable.", isFailure: false);
            }
        }
        else if (copy.Record.IsStopping)
        {
            Kill(copy);
        }
        else if (copy.Record.IsWiped)
        {
            Stop(copy);
        }
        else if (copy.Task.StartedAt is null && table.IsDue(copy.Service, copy.Task.StagedAt + LaunchTimeout))
        {
            Fail(copy, $"The task did not start within {LaunchTimeout.TotalMinutes} minutes.");
        }
    }

    /// <summary>Load balancers may have missed events, so withdrawals are announced again when they have had time to reconnect.</summary>
    public void DelayKills()
    {
        foreach (var copy in table.Copies.Values)
        {
            (copy.KillAt, _killsDelayedUntil) = (null, table.Now + ReconnectTime);
        }
    }

    /// <summary>A withdrawal counts from when readers can see it, however long it took to store.</summary>
    public void Published(DateTimeOffset now)
    {
        if (now - table.Now > ReadTime)
        {
            PostponeKills(now);
        }

        _awaitingKill.RemoveWhere(copy => copy.HasEnded);
        foreach (var copy in _withdrawn.Where(copy => !copy.HasEnded))
        {
            _awaitingKill.Add(copy);
            copy.KillAt = now + WithdrawalTime;
            table.Wake(copy.Service, copy.KillAt.Value);
        }

        _withdrawn.Clear();
    }

    public static bool IsFailure(CopyState copy, TaskStatus status) => !copy.Record.IsStopping && status switch
    {
        { State: TaskState.Failed or TaskState.Finished } => true,
        { State: TaskState.Killed } => status.Healthy == false,
        _ => copy.Task.StartedAt is null && status is { IsReconciliation: false, Reason: not TaskStatusReason.InvalidOffers },
    };

    /// <summary>
    /// A stalled registry holds up readers too, so a load balancer may still route to a withdrawn copy. Each copy is withdrawn again only
    /// once, or a registry that stays slow would prevent every kill.
    /// </summary>
    private void PostponeKills(DateTimeOffset now)
    {
        var copies = _awaitingKill.Where(copy => copy is { HasEnded: false, WasKillPostponed: false }).ToDictionary(copy => copy.Task.Id);
        table.Turn.Kills.RemoveAll(task => copies.ContainsKey(TaskIds.CopyOf(task.Value)));
        foreach (var copy in copies.Values)
        {
            (copy.KillAt, copy.WasKillPostponed) = (null, true);
            table.Wake(copy.Service, now);
        }
    }

    private bool IsExpunged(CopyState copy, DateTimeOffset since) =>
        copy.Service.Definition.Unreachable is { } strategy && table.IsDue(copy.Service, since + Seconds.Of(strategy.ExpungeAfterSeconds));

    private void Kill(CopyState copy)
    {
        var mayGetRequests = copy.Task.StartedAt is not null && !copy.Definition.Task.Ports.IsEmpty;
        if (copy.KillAt is null && mayGetRequests)
        {
            if (table.IsDue(copy.Service, _killsDelayedUntil) && _withdrawn.Add(copy))
            {
                table.Raise(ServiceEventType.StatusUpdate, copy);
            }
        }
        else if (copy.KillAt <= table.Now && table.Now < copy.KillAt + MaxRouterWait && routes.RoutersLag(copy.Service.Id))
        {
            table.Wake(copy.Service, table.Now + ReadTime);
        }
        else if (table.IsDue(copy.Service, copy.KillAt ?? table.Now))
        {
            table.Turn.Kill(copy.Task, copy.StopReason);
            copy.KillAt = table.Now + KillRetry + Seconds.Of(copy.Definition.Task.KillGracePeriodSeconds ?? 0);
            table.Wake(copy.Service, copy.KillAt.Value);
        }
    }

    private void End(CopyState copy, TaskState state, string? message, bool isFailure)
    {
        var (service, task) = (copy.Service, copy.Task with { State = state, Message = message, Health = [], Healthy = null });
        task = task with { Containers = PodStatusFold.Ended(task.Containers, state, table.Now) };
        if (copy is { Record.HealthySince: null, Task: { Healthy: not true } or { Ready: false } }) service.LastUnhealthy = copy.Shown;

        // The agent reports TASK_KILLING before it ends an unhealthy task.
        if (isFailure || (state == TaskState.Failed && copy.Task is { Healthy: false, Containers.IsEmpty: true }))
        {
            RecordFailure(copy, task);
        }

        if (task.ConfigVersion != service.Definition.ConfigVersion && copy.Record.IsStopping && service.Record.CanaryBase is null)
        {
            // A fallback can start old copies without end, so only the end of one from before the change is progress.
            service.RoomFreedAt = table.Now;
            service.Progress = task.StagedAt <= service.Definition.Version ? service.Progress with { At = table.Now } : service.Progress;
        }

        usage.Add(UsageSpan.Of(copy), table.Turn);
        table.Put(copy, copy.Record with
        {
            Task = task,
            IsStopping = false,
            UnreachableSince = null,
            EndedAt = table.Now,
        });
        table.Raise(ServiceEventType.StatusUpdate, copy);
        // An agent that a constraint ruled out may fit now.
        table.Turn.Revive |= service.Demands.Count > 0;
        ForgetUnlessResident(copy);
    }

    private void ForgetUnlessResident(CopyState copy)
    {
        // A copy of a service on every agent keeps its number for the next one on that agent.
        if (!(copy.HasVolumes || copy.Service.Definition.EveryAgent) || copy.Record.IsWiped)
        {
            releases.Add(copy.Task);
            table.Remove(copy);
        }
    }

    private void RecordFailure(CopyState copy, ServiceTask task)
    {
        var (service, definition) = (copy.Service, copy.Definition);
        var isRecent = service.Backoffs.TryGetValue(task.ConfigVersion, out var last)
            && table.Now < last.Until + Seconds.Of(definition.MaxLaunchDelaySeconds);
        var delay =
            Math.Min(isRecent ? last.Seconds * definition.BackoffFactor : definition.BackoffSeconds, definition.MaxLaunchDelaySeconds);
        service.Backoffs[task.ConfigVersion] = (delay, table.Now + Seconds.Of(delay));
        if (task.ConfigVersion == service.Definition.ConfigVersion && copy.Record.HealthySince is { } since)
        {
            service.FailedAfter = table.Now - since;
        }

        // Copies that fail together are one event. A loop is a replacement that fails again.
        if (service.Record.LastFailure?.Task.ConfigVersion != task.ConfigVersion) service.Crashes = [];
        if (task.StagedAt >= service.Crashes.LastOrDefault()) service.Crashes = [.. service.Crashes.TakeLast(2), table.Now];
        table.Put(service, service.Record with { LastFailure = new() { Task = task, At = table.Now } });
    }
}
