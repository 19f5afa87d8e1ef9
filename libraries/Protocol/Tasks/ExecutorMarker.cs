namespace MesosOrleans.AgentHost.Tasks;

/// <summary>
/// A file that <c>mesos-executor</c> keeps in the sandbox until the agent has the task's terminal update. An external containerizer may
/// run either the command or the executor, and may report status 0 for an executor that failed. The file tells these cases apart.
/// </summary>
internal static class ExecutorMarker
{
    /// <summary>The file's name. Its text says why the update is missing.</summary>
    public const string Name = ".mesos-executor";

    /// <summary>Writes the file, or deletes it if <paramref name="reason"/> is null.</summary>
    public static void Set(string sandbox, string? reason)
    {
        var path = Path.Combine(sandbox, Name);
        try
        {
            // Never write through a link that the task or its archive has put here.
            File.Delete(path);
            if (reason is not null)
            {
                using var file = new StreamWriter(new FileStream(path, FileMode.CreateNew));
                file.Write(reason);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The container may have no writable sandbox. The executor's exit code still reports a failure.
        }
    }
}
