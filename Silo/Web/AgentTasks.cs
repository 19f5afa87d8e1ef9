using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.Http;
using MesosOrleans.Pages;
using MesosOrleans.Protocol;
using MesosOrleans.Silo.Security.Http;
using MesosOrleans.Web;

namespace MesosOrleans.Silo.Web;

/// <summary>Asks a task's agent for what the masters do not know. A failure is an <see cref="IOException"/> that says why.</summary>
internal sealed partial class AgentTasks(HttpClient http, string scheme, AgentPasses passes)
{
    private readonly AgentHttpClient _agents = new(http, scheme, "the agent does not know this task, or is too old to report it");

    /// <summary>The command as one would type it. Empty if the image's own command runs.</summary>
    public async Task<string> Command(SlaveInfo slave, string? reader, TaskSummary task, CancellationToken cancelled)
    {
        var query = $"framework_id={Uri.EscapeDataString(task.FrameworkId.Value)}&task_id={Uri.EscapeDataString(task.TaskId.Value)}";
        var command = await Read(slave, reader, $"slave(1)/command?{query}", TaskCommandJson.Default.TaskCommandDocument, cancelled);
        // The first argument is the program's name, except under Docker.
        var arguments = command.Arguments.Skip(task.Container?.Type == ContainerType.Docker ? 0 : 1);
        return command.Shell ? command.Value
            : CommandText.Join(command.Value.Length == 0 ? command.Arguments : arguments.Prepend(command.Value));
    }

    /// <summary>The usage of the task's executor, from the endpoint that agents of every version have.</summary>
    public async Task<ResourceStatistics> Usage(SlaveInfo slave, string? reader, TaskSummary task, CancellationToken cancelled)
    {
        var containers = await Read(slave, reader, "monitor/statistics.json", UsageJson.Default.ContainerUsageArray, cancelled);
        var executor = task.ExecutorId?.Value ?? task.TaskId.Value;
        return containers.FirstOrDefault(one => one.FrameworkId == task.FrameworkId.Value && one.ExecutorId == executor)?.Statistics
            ?? throw new IOException("the agent has no measurement of this task's container");
    }

    private Task<T> Read<T>(SlaveInfo slave, string? reader, string path, JsonTypeInfo<T> type, CancellationToken cancelled) =>
        _agents.Read($"{slave.Hostname}:{slave.Port}", path, passes.Of(slave, reader), type, cancelled);

    private sealed record ContainerUsage(string FrameworkId, string ExecutorId, ResourceStatistics Statistics);

    [JsonSourceGenerationOptions(
        PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals)]
    [JsonSerializable(typeof(ContainerUsage[]))]
    private sealed partial class UsageJson : JsonSerializerContext;
}
