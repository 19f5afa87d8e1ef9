using System.Collections.Immutable;
using System.Text.Json;
using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>The parts of <c>config.json</c> that give a container its devices.</summary>
internal static class OciDeviceText
{
    public static void WriteNodes(Utf8JsonWriter json, ImmutableArray<DeviceNode> nodes)
    {
        if (nodes.IsEmpty) return;
        json.WriteStartArray("devices");
        foreach (var node in nodes)
        {
            Begin(json, node);
            json.WriteString("path", node.Path);
            if (node.FileMode is { } mode) json.WriteNumber("fileMode", mode);
            json.WriteNumber("uid", node.Uid ?? 0);
            json.WriteNumber("gid", node.Gid ?? 0);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>These must follow the rule that denies all devices.</summary>
    public static void WriteRules(Utf8JsonWriter json, ImmutableArray<DeviceNode> nodes)
    {
        foreach (var node in nodes)
        {
            Begin(json, node);
            json.WriteBoolean("allow", true);
            json.WriteString("access", node.Permissions);
            json.WriteEndObject();
        }
    }

    public static void WriteHooks(Utf8JsonWriter json, ImmutableArray<DeviceHook> hooks)
    {
        if (hooks.IsEmpty) return;
        json.WriteStartObject("hooks");
        foreach (var point in hooks.GroupBy(hook => hook.Name))
        {
            json.WriteStartArray(point.Key);
            foreach (var hook in point)
            {
                json.WriteStartObject();
                json.WriteString("path", hook.Path);
                if (!hook.Arguments.IsEmpty) OciSpecText.Write(json, "args", hook.Arguments);
                if (!hook.Variables.IsEmpty) OciSpecText.Write(json, "env", hook.Variables);
                if (hook.TimeoutSeconds is { } seconds) json.WriteNumber("timeout", seconds);
                json.WriteEndObject();
            }

            json.WriteEndArray();
        }

        json.WriteEndObject();
    }

    private static void Begin(Utf8JsonWriter json, DeviceNode node)
    {
        json.WriteStartObject();
        json.WriteString("type", node.IsBlock ? "b" : "c");
        json.WriteNumber("major", node.Major);
        json.WriteNumber("minor", node.Minor);
    }
}
