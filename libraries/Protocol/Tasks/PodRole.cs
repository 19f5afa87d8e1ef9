namespace MesosOrleans.Protocol;

/// <summary>When the default executor starts and stops a task of a pod.</summary>
internal enum PodRole
{
    Main,

    /// <summary>Init tasks run one after the other, and the other tasks start when the last has finished.</summary>
    Init,

    /// <summary>A sidecar starts with the main tasks, and is stopped when they have ended.</summary>
    Sidecar,
}

/// <summary>The task label that makes a task group a pod. A task with this label gets a container of its own.</summary>
internal static class PodLabels
{
    public const string Key = "MESOS_POD_ROLE";

    public static Label Of(PodRole role) => new(Key, Word(role));

    /// <summary>Null if the task has no such label, or one with an unknown value.</summary>
    public static PodRole? RoleOf(TaskInfo task) => task.Labels.LastOrDefault(label => label.Key == Key)?.Value switch
    {
        "main" => PodRole.Main,
        "init" => PodRole.Init,
        "sidecar" => PodRole.Sidecar,
        _ => null,
    };

    public static string Word(PodRole role) => role switch { PodRole.Init => "init", PodRole.Sidecar => "sidecar", _ => "main" };
}
