using System.Text;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Where the agent's own executor runs a task of a group.</summary>
internal static class GroupPlace
{
    private const int FileNameMax = 255;

    /// <summary>Its directory, from that of the executor. It is named by the ID, as in Mesos, if that can be a file name.</summary>
    public static string Of(TaskId task) => task.Value is "" or "." or ".." || Encoding.UTF8.GetByteCount(task.Value) > FileNameMax
        ? $"tasks/{SandboxName.Of(task.Value)}"
        : $"tasks/{task}";
}
