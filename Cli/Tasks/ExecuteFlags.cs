using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Tasks;

internal static class ExecuteFlags
{
    public static readonly Flag<bool> Json =
        Flag.Bool("json", false, "Prints the task's result and output as one JSON object.").FromCommandLineOnly();

    public static readonly Flag<bool> Checkpoint =
        Flag.Bool("checkpoint", false, "Keeps the task running while its agent restarts.").FromCommandLineOnly();

    public static readonly FlagSet Set = new("mesos execute",
        "Runs one command as a task. Prints state changes to standard error, then the task's output, and exits with the task's code.",
        [ClusterFlags.Master, .. ClusterFlags.Access, TaskFlags.Name, TaskFlags.Command, TaskFlags.Resources, TaskFlags.Environment, TaskFlags.Image, TaskFlags.Timeout, Checkpoint, Json]);
}
