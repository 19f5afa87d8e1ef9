using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;
using MesosOrleans.Slaves;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Later;

/// <summary>What several documents show alike that tools ask of Mesos 1.x (its <c>src/common/http.cpp</c>). Unlike those of 0.19 the keys are in no order, and amounts are not cut.</summary>
internal static class LaterParts
{
    /// <summary>Every resource by its name, summed over roles; the common ones also where there are none.</summary>
    public static void WriteResources(this Utf8JsonWriter json, string name, Resources resources)
    {
        var all = resources.Flatten();
        json.WriteStartObject(name);
        json.WriteNumber("cpus", all.Cpus);
        json.WriteNumber("disk", all.Disk);
        json.WriteNumber("gpus", all.Milli("gpus") / 1000.0);
        json.WriteNumber("mem", all.Mem);
        foreach (var entry in all.Entries)
        {
            if (entry.Name is "cpus" or "disk" or "gpus" or "mem")
            {
                continue;
            }

            if (entry.Type == Values.ValueType.Scalar)
            {
                json.WriteNumber(entry.Name, entry.Milli / 1000.0);
            }
            else
            {
                json.WriteString(entry.Name, entry.ValueText);
            }
        }

        json.WriteEndObject();
    }

    /// <summary>What <c>/slaves</c> says of a slave; the object stays open.</summary>
    public static void BeginSlave(this Utf8JsonWriter json, SlaveView slave)
    {
        var info = slave.Info;
        json.WriteStartObject();
        json.WriteString("id", info.Id?.Value ?? "");
        json.WriteString("hostname", info.Hostname);
        json.WriteNumber("port", info.Port);
        json.WriteString("pid", StateDocuments.PidOf(info));
        json.WriteBoolean("active", slave.Connected);
        json.WriteBoolean("deactivated", slave.IsDeactivated);
        json.WriteString("version", MesosRelease.OfApis);
        json.WriteStartArray("capabilities");
        json.WriteEndArray();
        json.WriteStartObject("attributes");
        foreach (var (name, value) in AttributesDocument.Of(info.Attributes))
        {
            json.WritePropertyName(name);
            value.WriteTo(json);
        }

        json.WriteEndObject();
        json.WriteNumber("registered_time", StateDocuments.Seconds(slave.RegisteredAt));
        if (slave.ReregisteredAt is not null)
        {
            json.WriteNumber("reregistered_time", StateDocuments.Seconds(slave.ReregisteredAt));
        }

        json.WriteResources("resources", info.Resources);
        json.WriteResources("used_resources", slave.Used);
        json.WriteResources("offered_resources", slave.Offered);
        json.WriteResources("unreserved_resources", info.Resources.Unreserved);
        json.WriteStartObject("reserved_resources");
        foreach (var role in info.Resources.List.Select(entry => entry.Role).Distinct().Where(role => role != Resource.AnyRole))
        {
            json.WriteResources(role, info.Resources.ForRole(role));
        }

        json.WriteEndObject();
    }

    /// <summary>What all documents say of a framework; the object stays open.</summary>
    public static void BeginFramework(this Utf8JsonWriter json, FrameworkView framework)
    {
        var info = framework.Info;
        json.WriteStartObject();
        json.WriteString("id", info.Id?.Value ?? "");
        json.WriteString("name", info.Name);
        json.WriteString("hostname", info.Hostname);
        json.WriteBoolean("active", framework.Active);
        json.WriteBoolean("connected", framework.Active);
        json.WriteBoolean("recovered", false);
        json.WriteStartArray("capabilities");
        json.WriteEndArray();
    }

    /// <summary>A framework that knows of several roles has a list, and the others the one that they know.</summary>
    public static void WriteRoles(this Utf8JsonWriter json, FrameworkInfo info)
    {
        if (!info.Has(FrameworkCapabilityType.MultiRole))
        {
            json.WriteString("role", info.Role);
            return;
        }

        json.WriteStartArray("roles");
        foreach (var role in info.AllRoles())
        {
            json.WriteStringValue(role);
        }

        json.WriteEndArray();
    }

    /// <summary>Nothing if there are none.</summary>
    private static void WriteLabels(this Utf8JsonWriter json, ImmutableArray<Label> labels)
    {
        if (labels.IsEmpty)
        {
            return;
        }

        json.WriteStartArray("labels");
        foreach (var label in labels)
        {
            json.WriteStartObject();
            json.WriteString("key", label.Key);
            if (label.Value is { } value)
            {
                json.WriteString("value", value);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>A task.</summary>
    /// <param name="json">Where to.</param>
    /// <param name="task">Which.</param>
    public static void WriteTask(this Utf8JsonWriter json, TaskSummary task)
    {
        json.WriteStartObject();
        json.WriteString("id", task.TaskId.Value);
        json.WriteString("name", task.Name);
        json.WriteString("framework_id", task.FrameworkId.Value);
        json.WriteString("executor_id", task.ExecutorId?.Value ?? "");
        json.WriteString("slave_id", task.SlaveId.Value);
        json.WriteString("state", task.State.WireName());
        json.WriteString("role", task.Role ?? Resource.AnyRole);
        json.WriteResources("resources", task.Resources);
        json.WriteLabels(task.Labels);
        if (task.Discovery is { } discovery)
        {
            json.WritePropertyName("discovery");
            json.WriteRawValue(DiscoveryInfoCodec.Instance.ToJson(discovery, Dialect.V1), skipInputValidation: true);
        }

        json.WriteStartArray("statuses");
        foreach (var status in task.Statuses)
        {
            json.WriteStartObject();
            json.WriteString("state", status.State.WireName());
            json.WriteNumber("timestamp", status.Timestamp);
            if (status.Healthy is { } healthy)
            {
                json.WriteBoolean("healthy", healthy);
            }

            if (status.ContainerStatus is { } container)
            {
                json.WritePropertyName("container_status");
                json.WriteRawValue(ContainerStatusCodec.Instance.ToJson(container, Dialect.V1), skipInputValidation: true);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}
