using System.Buffers;
using System.Collections.Immutable;
using System.Text.Json;

namespace MesosOrleans.ExternalContainerizer.Oci;

/// <summary>An <see cref="OciSpec"/> as the text of <c>config.json</c>. Each launch writes one: a serializer would first describe all the types to itself, which takes a millisecond.</summary>
internal static class OciSpecText
{
    private const int UsualSize = 8192;

    public static ReadOnlySpan<byte> Of(OciSpec spec)
    {
        var text = new ArrayBufferWriter<byte>(UsualSize);
        using var json = new Utf8JsonWriter(text);
        json.WriteStartObject();
        json.WriteString("ociVersion", spec.OciVersion);
        Write(json, spec.Process);
        json.WriteStartObject("root");
        json.WriteString("path", spec.Root.Path);
        json.WriteEndObject();
        Write(json, "hostname", spec.Hostname);
        json.WriteStartArray("mounts");
        foreach (var mount in spec.Mounts) Write(json, mount);
        json.WriteEndArray();
        json.WriteStartObject("annotations");
        foreach (var (name, value) in spec.Annotations) json.WriteString(name, value);
        json.WriteEndObject();
        Write(json, spec.Linux);
        OciDeviceText.WriteHooks(json, spec.Hooks);
        json.WriteEndObject();
        json.Flush();
        return text.WrittenSpan;
    }

    private static void Write(Utf8JsonWriter json, OciProcess process)
    {
        json.WriteStartObject("process");
        json.WriteBoolean("terminal", process.Terminal);
        json.WriteStartObject("user");
        json.WriteNumber("uid", process.User.Uid);
        json.WriteNumber("gid", process.User.Gid);
        json.WriteStartArray("additionalGids");
        foreach (var group in process.User.AdditionalGids) json.WriteNumberValue(group);
        json.WriteEndArray();
        json.WriteEndObject();
        Write(json, "args", process.Args);
        Write(json, "env", process.Env);
        json.WriteString("cwd", process.Cwd);
        json.WriteStartObject("capabilities");
        Write(json, "bounding", process.Capabilities.Bounding);
        Write(json, "effective", process.Capabilities.Effective);
        Write(json, "permitted", process.Capabilities.Permitted);
        json.WriteEndObject();
        json.WriteBoolean("noNewPrivileges", process.NoNewPrivileges);
        Write(json, "oomScoreAdj", process.OomScoreAdj);
        json.WriteStartArray("rlimits");
        foreach (var limit in process.Rlimits)
        {
            json.WriteStartObject();
            json.WriteString("type", "RLIMIT_" + limit.Name.ToUpperInvariant());
            json.WriteNumber("soft", limit.Soft);
            json.WriteNumber("hard", limit.Hard);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, OciMount mount)
    {
        json.WriteStartObject();
        json.WriteString("destination", mount.Destination);
        json.WriteString("type", mount.Type);
        json.WriteString("source", mount.Source);
        Write(json, "options", mount.Options);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, OciLinux linux)
    {
        json.WriteStartObject("linux");
        json.WriteString("cgroupsPath", linux.CgroupsPath);
        Write(json, linux.Resources);
        OciDeviceText.WriteNodes(json, linux.Resources.Nodes);
        json.WriteStartArray("namespaces");
        foreach (var one in linux.Namespaces)
        {
            json.WriteStartObject();
            json.WriteString("type", one.Type);
            if (one.Path is { } path) json.WriteString("path", path);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        if (linux.Ids is { } ids)
        {
            Write(json, "uidMappings", ids.UserMap);
            Write(json, "gidMappings", ids.GroupMap);
        }

        Write(json, "maskedPaths", linux.MaskedPaths);
        Write(json, "readonlyPaths", linux.ReadonlyPaths);
        if (linux.HasSeccomp) SeccompProfile.Write(json);
        json.WriteEndObject();
    }

    private static void Write(Utf8JsonWriter json, string name, List<Linux.IdExtent> map)
    {
        json.WriteStartArray(name);
        foreach (var extent in map)
        {
            json.WriteStartObject();
            json.WriteNumber("containerID", extent.Inside);
            json.WriteNumber("hostID", extent.Outside);
            json.WriteNumber("size", extent.Count);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, OciResources resources)
    {
        json.WriteStartObject("resources");
        json.WriteStartArray("devices");
        foreach (var rule in resources.Devices)
        {
            json.WriteStartObject();
            json.WriteBoolean("allow", rule.Allow);
            json.WriteString("access", rule.Access);
            json.WriteEndObject();
        }

        OciDeviceText.WriteRules(json, resources.Nodes);
        json.WriteEndArray();
        if (resources.Cpu is { } cpu)
        {
            json.WriteStartObject("cpu");
            Write(json, "shares", cpu.Shares);
            Write(json, "quota", cpu.Quota);
            Write(json, "period", cpu.Period);
            Write(json, "cpus", cpu.Cpus);
            json.WriteEndObject();
        }

        if (resources.Memory is { } memory)
        {
            json.WriteStartObject("memory");
            Write(json, "limit", memory.Limit);
            Write(json, "swap", memory.Swap);
            Write(json, "reservation", memory.Reservation);
            json.WriteEndObject();
        }

        json.WriteEndObject();
    }

    public static void Write(Utf8JsonWriter json, string name, ImmutableArray<string> values)
    {
        json.WriteStartArray(name);
        foreach (var value in values) json.WriteStringValue(value);
        json.WriteEndArray();
    }

    private static void Write(Utf8JsonWriter json, string name, string? value)
    {
        if (value is not null) json.WriteString(name, value);
    }

    private static void Write(Utf8JsonWriter json, string name, long? value)
    {
        if (value is { } number) json.WriteNumber(name, number);
    }
}
