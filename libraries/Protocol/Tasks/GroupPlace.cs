using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Tasks;

/// <summary>Where the agent's own executor runs a task of a group.</summary>
internal static class GroupPlace
{
    /// <summary>Its directory, from that of the executor.</summary>
    public static string Of(TaskId task) => $"tasks/{task}";
}
