using System.Collections.Immutable;

namespace MesosOrleans.Protocol;

/// <summary>One option of a command line.</summary>
/// <param name="Word">The word as it was written, for messages.</param>
/// <param name="Name">The long name, if the option is known.</param>
/// <param name="Value">Null if the line ends before it.</param>
internal sealed record ContainerOption(string Word, string Name, string? Value);

/// <summary>The options of <c>docker run</c> that the product knows, and the privilege that each of them needs.</summary>
internal static class ContainerParameters
{
    private static readonly ImmutableArray<string> Switches = ["init", "privileged"];

    private static readonly ImmutableArray<string> HarmlessLogDrivers = ["none", "json-file", "local", "journald", "syslog"];

    private static readonly ImmutableArray<string> HarmlessLogOptions =
        ["max-size", "max-file", "compress", "tag", "labels", "labels-regex", "env", "env-regex", "mode"];

    private static readonly Dictionary<string, string> LongNames = new()
    {
        ["v"] = "volume",
        ["p"] = "publish",
        ["e"] = "env",
        ["u"] = "user",
        ["w"] = "workdir",
        ["h"] = "hostname",
        ["l"] = "label",
        ["net"] = "network",
        ["cpuset"] = "cpuset-cpus",
    };

    /// <summary>These change only the container itself.</summary>
    public static ImmutableArray<string> Harmless { get; } =
    [
        "shm-size", "ulimit", "init", "stop-signal", "expose", "env", "workdir", "hostname", "entrypoint", "cpuset-cpus", "cap-drop", "dns",
        "dns-search", "add-host", "label",
    ];

    /// <summary>These become mounts, ports, namespaces, devices and capabilities of the request, and are judged as such.</summary>
    public static ImmutableArray<string> Described { get; } = ["volume", "tmpfs", "publish", "network", "device", "cap-add"];

    public static string LongNameOf(string name) => LongNames.GetValueOrDefault(name, name);

    /// <summary>Reads <c>--name=value</c>, <c>--name value</c>, <c>-n value</c>, <c>-nvalue</c> and <c>-n=value</c>.</summary>
    public static IEnumerable<ContainerOption> Read(IReadOnlyList<string> words)
    {
        var rest = new Queue<string>(words);
        while (rest.TryDequeue(out var word))
        {
            var option = Split(word);
            if (option.Value is null && Switches.Contains(option.Name)) option = option with { Value = "true" };
            if (option.Value is null && rest.TryDequeue(out var value)) option = option with { Value = value };
            yield return option;
        }
    }

    /// <summary>Returns null for a parameter that everybody may use. The key must be a long name.</summary>
    public static string? PrivilegeOf(Parameter parameter) => parameter switch
    {
        { Key: "privileged", Value: "false" } => null,
        { Key: "security-opt", Value: "no-new-privileges" or "no-new-privileges:true" or "no-new-privileges=true" } => null,

        { Key: "user" or "privileged" or "env-file" or "volumes-from" or "security-opt" } => parameter.Key,

        // The engine copies all variables of a linked container, its secrets too.
        { Key: "link" } => parameter.Key,
        { Key: "volume-driver" } => Privileges.NamedVolume,

        // Log drivers run in the engine, with root's files, sockets and cloud credentials.
        { Key: "log-driver" } => HarmlessLogDrivers.Contains(parameter.Value) ? null : parameter.Key,
        { Key: "log-opt" } => HarmlessLogOptions.Contains(parameter.Value.Split('=')[0]) ? null : parameter.Key,
        _ => Harmless.Contains(parameter.Key) || Described.Contains(parameter.Key) ? null : Privileges.Unlisted,
    };

    private static ContainerOption Split(string word)
    {
        if (word.StartsWith("--", StringComparison.Ordinal))
        {
            var parts = word[2..].Split('=', 2);
            return new(word, LongNameOf(parts[0]), parts.ElementAtOrDefault(1));
        }

        // A word that is no option gets a name that no list has.
        if (word is not ['-', _, ..]) return new(word, $"'{word}'", "");

        return new(word, LongNameOf(word[1..2]), word.Length == 2 ? null : word[2..].TrimStart('='));
    }
}
