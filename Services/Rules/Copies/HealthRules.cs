using System.Collections.Immutable;
using MesosOrleans.Protocol;
using MesosOrleans.Tasks;

namespace MesosOrleans.Services;

/// <summary>Health and readiness. A task can have only one health check on its agent, so the scheduler makes the other checks.</summary>
internal sealed class HealthRules(ServiceTable table, CopyRules copies)
{
    private const int Readiness = -1;
    private const double FirstCheckSeconds = 5, MinIntervalSeconds = 0.1;

    /// <summary>The checks that are due. Each must be answered by <see cref="Probed"/> or <see cref="Skipped"/>.</summary>
    public List<Probe> Probes { get; } = [];

    public static HealthCheck? AgentCheck(ServiceDefinition service, ServiceTask task) =>
        service.HealthChecks.IsEmpty ? null : AgentCheck(service, task, service.HealthChecks[AgentCheckIndex(service)]);

    public static HealthCheck AgentCheck(ServiceDefinition service, ServiceTask task, ServiceHealthCheck check)
    {
        var port = (uint)(check.Port ?? PortAt(service, task, check.PortIndex ?? 0)?.Inside ?? 0);
        var common = new HealthCheck
        {
            DelaySeconds = NeedsAgent(check) ? check.DelaySeconds : FirstDelay(check),
            IntervalSeconds = check.IntervalSeconds,
            TimeoutSeconds = check.TimeoutSeconds,
            GracePeriodSeconds = check.GracePeriodSeconds,
            Failures = check.MaxConsecutiveFailures > 0 ? (uint)check.MaxConsecutiveFailures : int.MaxValue,
            IsFromOutside = check is { IsFromOutside: true, IpProtocol: null },
            HostPort = check.IsFromOutside ? HostPortOf(service, task, check) : null,
        };
        var scheme = check.Protocol == ProbeProtocol.Https ? "https" : "http";
        return check.Protocol switch
        {
            ProbeProtocol.Command =>
                common with { Type = HealthCheckType.Command, Command = check.Exec ?? new() { Value = check.Command ?? "" } },
            ProbeProtocol.Tcp => common with { Type = HealthCheckType.Tcp, Tcp = new() { Port = port, Protocol = check.IpProtocol } },
            _ => common with
            {
                Type = HealthCheckType.Http,
                Http = new() { Port = port, Path = Rooted(check.Path), Scheme = scheme, Protocol = check.IpProtocol },
            },
        };
    }

    public static CheckInfo? GeneralCheck(ServiceDefinition service, ServiceTask task, ServiceCheck? given)
    {
        if (given is not (var check, { } index)) return given?.Info;
        var port = (uint)(PortAt(service, task, index)?.Inside ?? 0);
        return check.Http is { } http ? check with { Http = http with { Port = port } } : check with { Tcp = new() { Port = port } };
    }

    public void Update(CopyState copy, TaskStatus status)
    {
        if (status.Healthy is not { } isAlive || copy.HasEnded || copy.Definition.HealthChecks.IsEmpty)
        {
            return;
        }

        var container = copy.Task.Containers.FirstOrDefault(one => one.TaskId == status.TaskId.Value);
        var index = container is null
            ? AgentCheckIndex(copy.Definition)
            : copy.Definition.HealthChecks.Select(check => check.Container).ToList().IndexOf(container.Name);
        var isFromMaster = status.IsReconciliation || status.Source == TaskStatusSource.Master;
        var reportedAt = container?.HealthTimestamp ?? copy.Record.HealthTimestamp;
        if (index >= 0 && (isFromMaster ? ResultOf(copy, index)?.Alive != isAlive : status.Timestamp >= reportedAt))
        {
            table.Put(copy, isFromMaster ? copy.Record : Stamped(copy.Record, container, status.Timestamp));
            var problem = status.Message ?? "The health check failed.";
            Record(
                copy, index, isAlive ? null : container is null ? problem : PodStatusFold.Describe(container with { Message = problem }));
        }
    }

    public void Tend(CopyState copy)
    {
        if (copy is not { IsLive: true, Task: { State: TaskState.Running, StartedAt: { } started }, Definition: var service })
        {
            return;
        }

        var owner = service.Principal ?? "";
        foreach (var (index, check) in service.HealthChecks.Index().Where(one => !service.IsPod && one.Index != AgentCheckIndex(service)))
        {
            if (Begins(copy, index, started + Seconds.Of(FirstDelay(check))))
            {
                var (host, port) = Address(copy, check.PortIndex ?? 0, check.Port);
                Probes.Add(new(copy.Task.Id, index, check.Protocol, host, port, Rooted(check.Path), check.TimeoutSeconds, [], owner));
            }
        }

        if (copy.Task.Ready == false && service.ReadinessCheck is { } ready && Begins(copy, Readiness, started))
        {
            var (host, port) = Address(copy, service.Task.Ports.Select(one => one.Name).ToList().IndexOf(ready.PortName), null);
            var protocol = ready.Https ? ProbeProtocol.Https : ProbeProtocol.Http;
            Probes.Add(new(copy.Task.Id, Readiness, protocol, host, port, Rooted(ready.Path), ready.TimeoutSeconds, ready.Statuses, owner)
            {
                // Any other port of the agent may be another team's.
                KeepsResponse = ready.PreserveLastResponse && copy.Task.Ports.Contains(port),
            });
        }
    }

    /// <summary>A null problem means that the check passed.</summary>
    public void Probed(Probe probe, string? problem)
    {
        if (table.FindTask(probe.TaskId) is not { IsLive: true } copy)
        {
            return;
        }

        var check = probe.Check == Readiness ? null : copy.Definition.HealthChecks[probe.Check];
        var interval = Math.Max(MinIntervalSeconds, check?.IntervalSeconds ?? copy.Definition.ReadinessCheck!.IntervalSeconds);
        table.Wake(copy.Service, copy.ProbeAt[probe.Check] = table.Now + Seconds.Of(interval));
        if (copy.CheckResults.GetValueOrDefault(probe.Check) != (copy.CheckResults[probe.Check] = problem ?? ""))
        {
            var name = check is null ? "the readiness check" : $"health check {probe.Check + 1}";
            var (kind, message) = problem is null ? (TaskEvent.CheckPassed, name) : (TaskEvent.CheckFailed, $"{name} failed: {problem}");
            copy.CheckEvents = new TaskEvent(table.Now, kind, message).AppendTo(copy.CheckEvents);
            table.Show(copy.Service);
        }

        if (probe.Response is { } response && response != copy.Task.LastResponse)
        {
            table.Put(copy, copy.Record with { Task = copy.Task with { LastResponse = response } });
        }

        if (check is not null)
        {
            Judge(copy, probe.Check, check, problem);
        }
        else if (problem is null)
        {
            table.Put(copy, copy.Record with { Task = copy.Task with { Ready = true } });
            table.Raise(ServiceEventType.StatusUpdate, copy);
        }
    }

    /// <summary>A check that could not start says nothing about its copy, and is due again.</summary>
    public void Skipped(Probe probe)
    {
        if (table.FindTask(probe.TaskId) is { IsLive: true } copy)
        {
            copy.ProbeAt[probe.Check] = table.Now;
            table.Touch(copy.Service);
        }
    }

    private void Judge(CopyState copy, int index, ServiceHealthCheck check, string? problem)
    {
        var last = ResultOf(copy, index);
        var isInGrace = last is null && table.Now < copy.Task.StartedAt + Seconds.Of(check.GracePeriodSeconds);
        if (copy.Task.State != TaskState.Running || (problem is null ? last is { Alive: true } : isInGrace))
        {
            return;
        }

        Record(copy, index, problem);
        if (check.MaxConsecutiveFailures > 0 && ResultOf(copy, index)!.ConsecutiveFailures >= check.MaxConsecutiveFailures)
        {
            copies.Fail(copy, $"Health check failed {check.MaxConsecutiveFailures} times in a row: {problem}");
        }
    }

    private void Record(CopyState copy, int index, string? problem)
    {
        var (last, wasHealthy) = (ResultOf(copy, index) ?? new() { Check = index }, copy.Task.Healthy);
        var failures = last.ConsecutiveFailures + 1;
        var result = problem is null
            ? last with { Alive = true, ConsecutiveFailures = 0, FirstSuccess = last.FirstSuccess ?? table.Now, LastSuccess = table.Now }
            : last with { Alive = false, ConsecutiveFailures = failures, LastFailure = table.Now, LastFailureCause = problem };
        ImmutableArray<HealthResult> all = [.. copy.Task.Health.Where(one => one.Check != index).Append(result).OrderBy(one => one.Check)];
        bool? isHealthy = all.Any(one => !one.Alive) ? false : all.Length == copy.Definition.HealthChecks.Length ? true : null;
        table.Put(copy, copy.Record with { Task = copy.Task with { Health = all, Healthy = isHealthy } });
        if (problem is not null)
        {
            table.Raise(ServiceEventType.HealthCheckFailed, copy);
        }

        if (isHealthy != wasHealthy)
        {
            table.Raise(ServiceEventType.HealthChanged, copy);
        }
    }

    private bool Begins(CopyState copy, int check, DateTimeOffset first)
    {
        var at = copy.ProbeAt.GetValueOrDefault(check, first);
        var begins = at != DateTimeOffset.MaxValue && table.IsDue(copy.Service, at);
        copy.ProbeAt[check] = begins ? DateTimeOffset.MaxValue : at;
        return begins;
    }

    private static (string Host, int Port) Address(CopyState copy, int index, int? number)
    {
        var (agent, port) = (copy.Record.AgentIp ?? copy.Task.Host, PortAt(copy.Definition, copy.Task, index));
        return (port?.Host is null ? copy.Task.IpAddresses.FirstOrDefault(agent) : agent, number ?? port?.Outside ?? 0);
    }

    /// <summary>A port number may name either side of a mapping. Null means that the agent does not publish the port.</summary>
    private static int? HostPortOf(ServiceDefinition service, ServiceTask task, ServiceHealthCheck check) =>
        check.Port is not { } number ? PortAt(service, task, check.PortIndex ?? 0)?.Host
        : TaskNetworks.ModeOf(service.Task.Container) is not (DockerNetwork.Bridge or DockerNetwork.User) || task.Ports.Contains(number)
            ? number
        : service.Task.Ports.Select((_, index) => PortAt(service, task, index)).FirstOrDefault(port => port?.Inside == number)?.Host;

    public static BoundPort? PortAt(ServiceDefinition service, ServiceTask task, int index) =>
        service.Task.Ports.ElementAtOrDefault(index) is { } port
            ? new(port, port.HostPort is null ? null : task.Ports[service.Task.Ports.Take(index).Count(one => one.HostPort is not null)])
            : null;

    private static CopyRecord Stamped(CopyRecord copy, ContainerTask? container, double time) => container is null
        ? copy with { HealthTimestamp = time }
        : copy with
        {
            Task = copy.Task with { Containers = copy.Task.Containers.Replace(container, container with { HealthTimestamp = time }) },
        };

    private static HealthResult? ResultOf(CopyState copy, int check) => copy.Task.Health.FirstOrDefault(result => result.Check == check);

    private static bool NeedsAgent(ServiceHealthCheck check) => check.OnAgent || check.Protocol == ProbeProtocol.Command;

    private static int AgentCheckIndex(ServiceDefinition service) =>
        service.HealthChecks.Index().FirstOrDefault(check => NeedsAgent(check.Item)).Index;

    private static double FirstDelay(ServiceHealthCheck check) =>
        Math.Min(check.DelaySeconds, Math.Min(check.IntervalSeconds, FirstCheckSeconds));

    private static string Rooted(string? path) => path is ['/', ..] ? path : "/" + path;
}
