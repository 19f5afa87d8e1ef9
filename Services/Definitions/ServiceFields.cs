using System.Text.Json.Nodes;

namespace MesosOrleans.Services.Definitions;

/// <summary>Our own fields of an app or a pod.</summary>
internal static class ServiceFields
{
    /// <summary>A change of one of these keeps the copies.</summary>
    private static readonly Field<LiveSettings>[] Live =
    [
        Field.Integer<LiveSettings>(
            "priority", -QueueGrant.HighestPriority, QueueGrant.HighestPriority, live => live.Priority,
            (live, priority) => live with { Priority = priority }),
        Field.Switch<LiveSettings>("preemptible", live => live.IsPreemptible, (live, isOn) => live with { IsPreemptible = isOn }),
        new("backup", (source, live) => live with { Backup = BackupFields.Read(source.Json) }, live => BackupFields.Write(live.Backup)),
        Field.Switch<LiveSettings>("moveOnDrain", live => live.MovesOnDrain, (live, isOn) => live with { MovesOnDrain = isOn }),
    ];

    /// <summary>A change of one of these replaces the copies.</summary>
    private static readonly Field<ServiceDefinition>[] Table =
    [
        new("allPorts", SetupFields.WithAllPorts, service => service.Task.Ports.Any(port => port.IsTunnel) ? true : null)
        {
            Kinds = DefinitionKinds.App,
        },
        new("everyAgent", (source, one) => one with { EveryAgent = source.Json.Bool("everyAgent") ?? false }, one => one.EveryAgent),
        new(
            "publish", (source, service) => service with { Publish = RoutingFields.ReadPublish(source.Json, service.Task) },
            RoutingFields.WritePublish),
        new("rollout", RolloutFields.Read, RolloutFields.Write),
    ];

    /// <summary>Adds these fields to a service that has Marathon's.</summary>
    public static ServiceDefinition Read(DefinitionSource source, ServiceDefinition service)
    {
        service = Table.Read(source, service);
        service = service with { Live = Live.Read(source, service.Live) };
        Validate(source.Json, service);
        return service;
    }

    /// <summary>Also writes the task's own fields.</summary>
    public static JsonObject Write(JsonObject json, ServiceDefinition service)
    {
        TaskFields.Write(json, service.Task);
        Live.Write(json, service.Live);
        return Table.Write(json, service);
    }

    /// <summary>The fields that differ from their defaults.</summary>
    public static JsonObject WriteChosen(ServiceDefinition service)
    {
        var json = Write([], service);
        if (!service.EveryAgent) json.Remove("everyAgent");
        if (RolloutFields.IsDefault(service)) json.Remove("rollout");

        return json;
    }

    /// <summary>The rules that involve several fields.</summary>
    private static void Validate(JsonFields json, ServiceDefinition service)
    {
        json.Check(service.Task.Mounts.IsEmpty || !service.EveryAgent, "mounts", "excludes everyAgent, because a volume is on one machine");
        if (service.MovesOnDrain)
        {
            json.Check(!service.Volumes.IsEmpty, "moveOnDrain", "needs a persistent volume; other copies move anyway");
            json.Check(!service.EveryAgent, "moveOnDrain", "must be false with everyAgent");
            json.Check(service.Task.Mounts.IsEmpty, "moveOnDrain", "must be false with mounts, which keep the copy on its machine");
        }

        if (service.IsPreemptible)
        {
            json.Check(!service.EveryAgent, "preemptible", "must be false with everyAgent, because a copy has no other place");
            json.Check(!service.HasData, "preemptible", "must be false with volumes or mounts, which keep a copy in its place");
        }

        BackupFields.Validate(json, service);
        QueueFields.RefuseUnsupported(json);
    }
}
