using System.Text.Json;
using System.Text.Json.Serialization;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Executors;
using MesosOrleans.AgentHost.Tasks;
using MesosOrleans.FileTrees;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Nested;

/// <summary>What a restarted agent needs of a nested container. It holds no command or variable, because those may be secret.</summary>
/// <param name="Name">The value of its ID, as the caller chose it.</param>
/// <param name="User">The user by whose name the masters authorize calls about it.</param>
/// <param name="Share">Null if it runs in its parent's cgroups.</param>
internal sealed record NestedRecord(string Name, string User, ContainerShare? Share)
{
    /// <summary>The task that it runs for the default executor.</summary>
    public string? Task { get; init; }

    public NestedEnd? End { get; init; }
}

/// <param name="Status">As <c>waitpid</c> gives it, or null if it is unknown.</param>
/// <param name="Message">How the container ended.</param>
/// <param name="Reason">Null if the command's own exit says all.</param>
internal sealed record NestedEnd(int? Status, string Message, TaskStatusReason? Reason)
{
    public static NestedEnd Of(ContainerTermination end, string? errors)
    {
        var status = end.Exit.Signal ?? end.Exit.ExitCode << 8;
        return end.IsLimitation
            ? new(status, end.Message ?? end.Exit.Message, end.LimitationReason)
            : new(status, TaskOutcome.Of(end.Exit, killed: false, errors).Message,
                status is null ? TaskStatusReason.ExecutorTerminated : null);
    }
}

/// <summary>Keeps a record in <c>containers/ID</c> of its parent's run directory, so it goes when that does.</summary>
internal static class NestedRecordStore
{
    private const string Folder = "containers", FileName = "nested.json";

    public static string DirectoryOf(string parentRun, ContainerId id) => Path.Combine(parentRun, Folder, id.Value);

    /// <summary>Like other checkpoints, the file is not flushed, because an agent recovers no tasks after a reboot.</summary>
    public static void Write(string directory, NestedRecord record)
    {
        var path = Path.Combine(Directory.CreateDirectory(directory).FullName, FileName);
        AtomicFile.Write(path, JsonSerializer.SerializeToUtf8Bytes(record, NestedJson.Default.NestedRecord));
    }

    /// <summary>The record is null if it is missing or damaged. Its container may run all the same.</summary>
    public static IEnumerable<(ContainerId Id, NestedRecord? Record)> ReadAll(string parentRun) =>
        from directory in Directory.Exists(Path.Combine(parentRun, Folder)) ? Directory.GetDirectories(Path.Combine(parentRun, Folder)) : []
        select (new ContainerId(Path.GetFileName(directory)), Read(Path.Combine(directory, FileName)));

    private static NestedRecord? Read(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), NestedJson.Default.NestedRecord);
        }
        catch (Exception e) when (e is IOException or JsonException)
        {
            return null;
        }
    }
}

[JsonSerializable(typeof(NestedRecord))]
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
internal sealed partial class NestedJson : JsonSerializerContext;
