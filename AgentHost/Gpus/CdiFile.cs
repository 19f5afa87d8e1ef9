using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Protocol;
using YamlDotNet.Core;
using YamlDotNet.Serialization;
using YamlDotNet.Serialization.NamingConventions;

namespace MesosOrleans.AgentHost.Gpus;

/// <summary>One file of the Container Device Interface, in JSON or YAML. An unknown field is an error, as CDI demands.</summary>
internal sealed class CdiFile
{
    private const DynamicallyAccessedMemberTypes Settable = DynamicallyAccessedMemberTypes.PublicParameterlessConstructor
        | DynamicallyAccessedMemberTypes.PublicProperties | DynamicallyAccessedMemberTypes.Interfaces;

    private static readonly string[] HookNames =
        ["prestart", "createRuntime", "createContainer", "startContainer", "poststart", "poststop"];

    public string? CdiVersion { get; set; }

    public string? Kind { get; set; }

    public Dictionary<string, string>? Annotations { get; set; }

    public List<Device?>? Devices { get; set; }

    public Edits? ContainerEdits { get; set; }

    /// <exception cref="IsolatorException">The text is not a valid file.</exception>
    public static CdiContent Parse(string path, string text)
    {
        try
        {
            var file = path.EndsWith(".json", StringComparison.Ordinal)
                ? JsonSerializer.Deserialize(text, CdiJson.Default.CdiFile)
                : ParseYaml(text);
            Required(file?.CdiVersion, "cdiVersion");
            return new(Required(file!.Kind, "kind"), EditsOf(file.ContainerEdits),
                [.. (file.Devices ?? []).Select(device => (Required(device?.Name, "a device's name"), EditsOf(device!.ContainerEdits)))]);
        }
        catch (Exception e) when (e is JsonException or YamlException or FormatException)
        {
            throw new IsolatorException($"the CDI file {path} is not valid: {e.Message.TrimEnd('.')}; correct it or generate it again", e);
        }
    }

    [DynamicDependency(Settable, typeof(CdiFile))]
    [DynamicDependency(Settable, typeof(Device))]
    [DynamicDependency(Settable, typeof(Edits))]
    [DynamicDependency(Settable, typeof(Node))]
    [DynamicDependency(Settable, typeof(Mount))]
    [DynamicDependency(Settable, typeof(Hook))]
    [DynamicDependency(Settable, typeof(List<Device>))]
    [DynamicDependency(Settable, typeof(List<Node>))]
    [DynamicDependency(Settable, typeof(List<Mount>))]
    [DynamicDependency(Settable, typeof(List<Hook>))]
    [DynamicDependency(Settable, typeof(List<string>))]
    [DynamicDependency(Settable, typeof(List<uint>))]
    [DynamicDependency(Settable, typeof(Dictionary<string, string>))]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "The attributes above keep all that the reader reflects on.")]
    private static CdiFile? ParseYaml(string text) =>
        new DeserializerBuilder().WithNamingConvention(CamelCaseNamingConvention.Instance).Build().Deserialize<CdiFile?>(text);

    private static DeviceEdits EditsOf(Edits? edits) => edits is null ? DeviceEdits.None : new()
    {
        Nodes = [.. (edits.DeviceNodes ?? []).Select(NodeOf)],
        Mounts = [.. (edits.Mounts ?? []).Select(MountOf)],
        Hooks = [.. (edits.Hooks ?? []).Select(HookOf)],
        Variables = [.. (edits.Env ?? []).Select(Variable)],
        Groups = [.. (edits.AdditionalGids ?? []).Where(group => group != 0)],
    };

    private static DeviceNode NodeOf(Node? node)
    {
        var path = Required(node?.Path, "a device node's path");
        if (node!.Type is not (null or "" or "c" or "u" or "b"))
            throw new FormatException($"{path} has the type '{node.Type}', not c or b");
        if (node.Permissions?.All("rwm".Contains) == false) throw new FormatException($"{path} has other permissions than r, w and m");
        return new(path, string.IsNullOrEmpty(node.HostPath) ? path : node.HostPath)
        {
            IsBlock = node.Type == "b",
            Major = node.Major,
            Minor = node.Minor,
            Permissions = string.IsNullOrEmpty(node.Permissions) ? "rwm" : node.Permissions,
            FileMode = node.FileMode,
            Uid = node.Uid,
            Gid = node.Gid,
        };
    }

    private static DeviceMount MountOf(Mount? mount)
    {
        var made = new DeviceMount(Required(mount?.HostPath, "a mount's hostPath"), Required(mount!.ContainerPath, "its containerPath"))
        {
            Type = string.IsNullOrEmpty(mount.Type) ? "bind" : mount.Type,
            Options = [.. (mount.Options ?? []).Select(option => Required(option, "a mount's option"))],
        };

        // A runtime recognizes a bind mount by its options.
        return made.Type == "bind" && !made.Options.Any(option => option is "bind" or "rbind")
            ? made with { Options = made.Options.Add("bind") }
            : made;
    }

    private static DeviceHook HookOf(Hook? hook) => !HookNames.Contains(hook?.HookName)
        ? throw new FormatException($"the hookName '{hook?.HookName}' is none of {string.Join(", ", HookNames)}")
        : new(hook!.HookName!, Required(hook.Path, "a hook's path"))
        {
            Arguments = [.. (hook.Args ?? []).Select(word => word ?? "")],
            Variables = [.. (hook.Env ?? []).Select(Variable)],
            TimeoutSeconds = hook.Timeout,
        };

    private static string Variable(string? text) =>
        text?.IndexOf('=', StringComparison.Ordinal) > 0 ? text : throw new FormatException($"the variable '{text}' is not NAME=VALUE");

    private static string Required(string? text, string what) =>
        string.IsNullOrEmpty(text) ? throw new FormatException($"{what} is missing") : text;

    internal sealed class Device
    {
        public string? Name { get; set; }

        public Dictionary<string, string>? Annotations { get; set; }

        public Edits? ContainerEdits { get; set; }
    }

    internal sealed class Edits
    {
        public List<string?>? Env { get; set; }

        public List<Node?>? DeviceNodes { get; set; }

        public List<Mount?>? Mounts { get; set; }

        public List<Hook?>? Hooks { get; set; }

        public List<uint>? AdditionalGids { get; set; }
    }

    internal sealed class Node
    {
        public string? Path { get; set; }

        public string? HostPath { get; set; }

        public string? Type { get; set; }

        public uint Major { get; set; }

        public uint Minor { get; set; }

        public uint? FileMode { get; set; }

        public string? Permissions { get; set; }

        public uint? Uid { get; set; }

        public uint? Gid { get; set; }
    }

    internal sealed class Mount
    {
        public string? HostPath { get; set; }

        public string? ContainerPath { get; set; }

        public string? Type { get; set; }

        public List<string?>? Options { get; set; }
    }

    internal sealed class Hook
    {
        public string? HookName { get; set; }

        public string? Path { get; set; }

        public List<string?>? Args { get; set; }

        public List<string?>? Env { get; set; }

        public int? Timeout { get; set; }
    }
}

[JsonSerializable(typeof(CdiFile))]
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow)]
internal sealed partial class CdiJson : JsonSerializerContext;
