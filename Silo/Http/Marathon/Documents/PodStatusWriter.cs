using System.Text.Json.Nodes;
using MesosOrleans.Protocol;
using static MesosOrleans.Services.Definitions.MarathonJson;

namespace MesosOrleans.Services.Definitions;

/// <summary>Writes the state of pods as Marathon does, which calls a copy an instance.</summary>
internal static class PodStatusWriter
{
    private const string Stable = "STABLE", Degraded = "DEGRADED";

    public static JsonObject Definition(ServiceDefinition pod) =>
        RolloutFields.Report(PodWriter.WriteSettings(pod), pod).With(("version", Time(pod.Version)));

    public static JsonObject Pod(ServiceStatus status)
    {
        var pod = status.Definition;
        var changed = Time(status.Tasks.Concat(status.Stopping).Select(ChangedAt).Append(pod.Version).Max());
        var instances = status.Tasks.Concat(status.Reserved).Select(copy => Instance(pod, copy, isStopping: false))
            .Concat(status.Stopping.Select(copy => Instance(pod, copy, isStopping: true)));
        return Fields(
            ("id", pod.Id),
            ("spec", Definition(pod)),
            ("status", status.Tasks.Count(copy => StateOf(pod, copy) == Stable) >= status.Wanted ? Stable : Degraded),
            ("statusSince", changed),
            ("message", status.Failure ?? status.HoldReason),
            ("instances", instances.ToJson(one => one)),
            ("terminationHistory", status.LastFailure is { } failure ? new JsonArray(Termination(failure)) : []),
            ("lastUpdated", changed),
            ("lastChanged", changed));
    }

    public static JsonObject Instance(ServiceDefinition pod, ServiceTask copy, bool isStopping)
    {
        // The definition says nothing about the ports and resources of an outdated copy.
        var (current, changed) = (copy.ConfigVersion == pod.ConfigVersion ? pod : null, Time(ChangedAt(copy)));
        return Fields(
            ("id", copy.InstanceId),
            ("status", isStopping ? "TERMINAL" : StateOf(pod, copy)),
            ("statusSince", changed),
            ("message", copy.Message),
            ("conditions", new JsonArray()),
            ("agentHostname", copy.Host),
            ("agentId", copy.AgentId),
            ("resources", current is null ? null : PodWriter.WriteResources(current.Task)),
            ("networks", Networks(current, copy)),
            ("containers", copy.Containers.ToJson(container => Container(current, copy, container))),
            ("specReference", $"/v2/pods{pod.Id}::versions/{Time(copy.Version)}"),
            ("localVolumes", Node(StatusWriter.Task(pod, copy).LocalVolumes)),
            ("role", copy.Role),
            ("lastUpdated", changed),
            ("lastChanged", changed));
    }

    /// <summary>A copy keeps only a list of addresses. Several networks can be told apart only if each has one address.</summary>
    private static JsonArray Networks(ServiceDefinition? pod, ServiceTask copy)
    {
        var (names, addresses) = ((pod?.Task.Container?.NetworkInfos ?? []).Select(one => one.Name).ToList(), copy.IpAddresses);
        return addresses.IsEmpty ? []
            : names.Count == addresses.Length ? [.. names.Zip(addresses, (name, address) => Network(name, [address]))]
            : [Network(names is [var only] ? only : null, addresses)];

        static JsonNode Network(string? name, IEnumerable<string> own) => Fields(("name", name), ("addresses", own.ToJson(ip => ip)));
    }

    /// <summary>A copy that keeps its volumes and waits for its next launch is pending.</summary>
    public static string StateOf(ServiceDefinition pod, ServiceTask copy) => copy.State switch
    {
        TaskState.Staging or TaskState.Starting => "STAGING",
        TaskState.Running =>
            copy.Ready is not false && (copy.Healthy ?? (pod.HealthChecks.IsEmpty || copy.ConfigVersion != pod.ConfigVersion))
            ? Stable
            : Degraded,
        TaskState.Unreachable => Degraded,
        TaskState.Killing => "TERMINAL",
        _ => copy.VolumeIds.IsEmpty ? "TERMINAL" : "PENDING",
    };

    private static DateTimeOffset ChangedAt(ServiceTask copy) => copy.Containers.Max(one => one.ChangedAt) ?? copy.StagedAt;

    private static JsonObject Container(ServiceDefinition? pod, ServiceTask copy, ContainerTask container)
    {
        var (declared, changed) =
            (pod?.Task.Pod!.Containers.FirstOrDefault(one => one.Name == container.Name), Time(container.ChangedAt ?? copy.StagedAt));
        var health = copy.Health.FirstOrDefault(one => pod?.HealthChecks.ElementAtOrDefault(one.Check)?.Container == container.Name);
        var checkedAt = Time(health is { Alive: true } ? health.LastSuccess : health?.LastFailure);
        var endpoints = from index in Enumerable.Range(0, declared is null ? 0 : pod!.Task.Ports.Length)
                        let port = HealthRules.PortAt(pod!, copy, index)!.Value
                        where declared!.Endpoints.Contains(port.Declared.Name!)
                        select Fields(
                            ("name", port.Declared.Name),
                            ("allocatedHostPort", port.Host),
                            ("healthy", health is not null && pod!.HealthChecks[health.Check].PortIndex == index ? health.Alive : null));
        var isAway = copy.State == TaskState.Unreachable && !container.State.IsTerminal();
        return Fields(
            ("name", container.Name),
            ("status", (isAway ? copy.State : container.State).WireName()),
            ("statusSince", changed),
            ("message", container.Message),
            ("conditions", health is null ? [] : new JsonArray(Fields(
                ("name", "healthy"), ("value", health.Alive ? "true" : "false"), ("reason", "health-reported-by-mesos"),
                ("lastUpdated", checkedAt), ("lastChanged", checkedAt)))),
            ("containerId", container.TaskId),
            ("endpoints", endpoints.ToJson(one => one)),
            ("resources", declared is null ? null : PodWriter.WriteResources(declared.Task)),
            ("termination", container.State.IsTerminal() ? Fields(("message", container.Message ?? "")) : null),
            ("lastUpdated", changed),
            ("lastChanged", changed));
    }

    private static JsonObject Termination(TaskFailure failure) => Fields(
        ("instanceID", failure.Task.InstanceId),
        ("startedAt", Time(failure.Task.StartedAt ?? failure.Task.StagedAt)),
        ("terminatedAt", Time(failure.At)),
        ("message", failure.Task.Message),
        ("containers", failure.Task.Containers.ToJson(one => Fields(
            ("containerId", one.TaskId),
            ("lastKnownState", one.State.WireName()),
            ("termination", one.State.IsTerminal() ? Fields(("message", one.Message ?? "")) : null)))));
}
