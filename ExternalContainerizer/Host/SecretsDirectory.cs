using MesosOrleans.Protocol;

namespace MesosOrleans.ExternalContainerizer.Host;

/// <summary>The private directory in memory that the agent gives to the launch of a task with secrets.</summary>
internal static class SecretsDirectory
{
    /// <summary>Null if the task has no secrets.</summary>
    public static string? PathOf(string name) =>
        Environment.GetEnvironmentVariable(TaskSecrets.DirectoryVariable) is [_, ..] folder ? Path.Combine(folder, name) : null;
}
