using System.Buffers.Text;
using System.Text;
using MesosOrleans.Protocol;

namespace MesosOrleans.Silo.Web;

/// <summary>Where the pages are, from the root of the silo on.</summary>
internal static class PageAddress
{
    public static string Task(TaskSummary task) => Task(task.FrameworkId.Value, task.TaskId.Value);

    public static string Task(string framework, string task) => $"ui/tasks/{Uri.EscapeDataString(framework)}/{Segment(task)}";

    /// <summary>The task ID that the last part of a task's address stands for.</summary>
    public static string TaskIdOf(string segment) => segment is ['~', '~', .. var encoded] && Base64Url.IsValid(encoded)
        ? Encoding.UTF8.GetString(Base64Url.DecodeFromChars(encoded))
        : segment;

    public static string Framework(string id) => $"ui/frameworks/{Uri.EscapeDataString(id)}";

    public static string Slave(string id) => $"ui/slaves/{Uri.EscapeDataString(id)}";

    public static string Service(string id) => $"ui/services{string.Join('/', id.Split('/').Select(Uri.EscapeDataString))}";

    public static string Group(string id) => $"ui/groups{string.Join('/', id.Split('/').Select(Uri.EscapeDataString))}";

    public static string Deployment(string id) => $"ui/deployments/{Uri.EscapeDataString(id)}";

    public static string Job(string id) => $"ui/jobs/{string.Join('/', id.Split('/').Select(Uri.EscapeDataString))}";

    public static string Machine(string name) => $"ui/machines?name={Uri.EscapeDataString(name)}";

    public static string TasksIn(TaskState state) => $"ui/tasks?state={state.ToString().ToLowerInvariant()}";

    /// <summary>A file or folder of a task's sandbox.</summary>
    public static string Sandbox(TaskSummary task, string within) => $"{Task(task)}?view=sandbox&path={Uri.EscapeDataString(within)}";

    /// <summary>A file of a task's sandbox, followed.</summary>
    public static string File(TaskSummary task, string within) => $"{Task(task)}?view=file&path={Uri.EscapeDataString(within)}";

    // Escaping is not enough for some IDs: browsers resolve dots, and routing decodes a percent sign twice.
    private static string Segment(string task) => task is "" or ['.' or '~', ..] || task.Contains('%', StringComparison.Ordinal)
        ? "~~" + Base64Url.EncodeToString(Encoding.UTF8.GetBytes(task))
        : Uri.EscapeDataString(task);
}
