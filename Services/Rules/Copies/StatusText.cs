namespace MesosOrleans.Services;

internal static class StatusText
{
    /// <summary>The message without the kernel's memory counters, which would fill a screen. The task's own status keeps them.</summary>
    public static string? Of(TaskStatus status) => status.Message?.Split("\n\nMEMORY STATISTICS:")[0];
}
