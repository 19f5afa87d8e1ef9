using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Protocol;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Http.Later;

/// <summary>The parts that the silo's and the agent's documents of Mesos 1.x share (Mesos 1.11 <c>src/common/http.cpp</c>).</summary>
internal static class LaterJson
{
    public static readonly ImmutableArray<string> AgentCapabilities =
    [
        "MULTI_ROLE", "HIERARCHICAL_ROLE", "RESERVATION_REFINEMENT", "RESIZE_VOLUME", "AGENT_OPERATION_FEEDBACK", "AGENT_DRAINING",
        "TASK_RESOURCE_LIMITS",
    ];

    public static void WriteStrings(this Utf8JsonWriter json, string name, IEnumerable<string> values) =>
        json.WriteArray(name, values, value => json.WriteStringValue(value));

    public static void WriteArray<T>(this Utf8JsonWriter json, string name, IEnumerable<T> items, Action<T> write)
    {
        json.WriteStartArray(name);
        foreach (var item in items)
        {
            write(item);
        }

        json.WriteEndArray();
    }

    public static void WriteIfSet(this Utf8JsonWriter json, string name, string? value)
    {
        if (value is not null)
        {
            json.WriteString(name, value);
        }
    }

    /// <summary>Writes a message in its protobuf JSON form, or nothing if it is null.</summary>
    public static void WriteMessage<T>(this Utf8JsonWriter json, string name, MessageCodec<T> codec, T? message)
        where T : class
    {
        if (message is not null)
        {
            json.WritePropertyName(name);
            json.WriteRawValue(codec.ToJson(message, Dialect.V1), skipInputValidation: true);
        }
    }

    public static void WriteAttributes(this Utf8JsonWriter json, Attributes attributes)
    {
        json.WriteStartObject("attributes");
        foreach (var (name, value) in AttributesDocument.Of(attributes))
        {
            json.WritePropertyName(name);
            value.WriteTo(json);
        }

        json.WriteEndObject();
    }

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

    /// <summary>Writes resources as protobuf messages, with a reservation in both the old and the new format.</summary>
    public static void WriteFullResources(this Utf8JsonWriter json, string name, Resources resources) =>
        json.WriteArray(name, ResourceMessage.Of(resources, ResourceFormat.Both), message =>
            json.WriteRawValue(ResourceMessageCodec.Instance.ToJson(message, Dialect.V1), skipInputValidation: true));

    /// <summary>Writes <c>unreserved_resources</c>, and <c>reserved_resources</c> by role, both with the suffix.</summary>
    public static void WriteByReservation(this Utf8JsonWriter json, string suffix, Resources resources, Action<string, Resources> write)
    {
        write("unreserved_resources" + suffix, resources.Unreserved);
        json.WriteStartObject("reserved_resources" + suffix);
        foreach (var role in resources.List.Select(entry => entry.Role).Distinct().Where(role => role != Resource.AnyRole))
        {
            write(role, resources.ForRole(role));
        }

        json.WriteEndObject();
    }

    /// <summary>Writes a command without the values of its secrets.</summary>
    public static void WriteCommand(this Utf8JsonWriter json, CommandInfo command)
    {
        json.WriteStartObject("command");
        json.WriteBoolean("shell", command.Shell);
        json.WriteString("value", command.Value);
        json.WriteStrings("argv", command.Arguments);
        if (!command.Environment.IsEmpty)
        {
            json.WriteStartObject("environment");
            json.WriteArray("variables", command.Environment, variable =>
            {
                json.WriteStartObject();
                json.WriteString("name", variable.Name);
                json.WriteString("type", variable.Type is EnvironmentVariableType.Secret ? "SECRET" : "VALUE");
                json.WriteString("value", variable.Value);
                json.WriteEndObject();
            });
            json.WriteEndObject();
        }

        json.WriteArray("uris", command.Uris, uri =>
        {
            json.WriteStartObject();
            json.WriteString("value", uri.Value);
            json.WriteBoolean("executable", uri.Executable ?? false);
            json.WriteEndObject();
        });
        json.WriteEndObject();
    }

    /// <summary>Writes the fields of an executor that silo and agent show alike, into an open object.</summary>
    public static void WriteExecutorFields(this Utf8JsonWriter json, ExecutorInfo executor)
    {
        json.WriteString("name", executor.Name);
        json.WriteString("role", executor.Role ?? Resource.AnyRole);
        json.WriteLabels(executor.Labels);
        json.WriteIfSet("type", executor.Type?.ToString().ToUpperInvariant());
    }

    /// <summary>Nothing if there are none.</summary>
    public static void WriteLabels(this Utf8JsonWriter json, ImmutableArray<Label> labels)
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
        json.WriteMessage("discovery", DiscoveryInfoCodec.Instance, task.Discovery);
        json.WriteMessage("container", ContainerInfoCodec.Instance, task.Container);
        json.WriteMessage("health_check", HealthCheckCodec.Instance, task.HealthCheck);
        json.WriteIfSet("user", task.User);
        json.WriteLimits(task.Limits);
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

            json.WriteLabels(status.Labels);
            json.WriteMessage("container_status", ContainerStatusCodec.Instance, status.ContainerStatus);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void WriteLimits(this Utf8JsonWriter json, ImmutableArray<TaskLimit> limits)
    {
        if (limits.IsEmpty)
        {
            return;
        }

        json.WriteStartObject("limits");
        foreach (var (name, limit) in limits)
        {
            // JSON has no number for "unlimited".
            if (double.IsFinite(limit.Value))
                json.WriteNumber(name, limit.Value);
            else
                json.WriteString(name, "Infinity");
        }

        json.WriteEndObject();
    }
}
