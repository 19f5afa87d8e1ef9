using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Services;
using MesosOrleans.Cli.Tasks;
using MesosOrleans.Flags;
using MesosOrleans.Values;

namespace MesosOrleans.Cli.Batch;

internal static class BatchFlags
{
    public static readonly Flag<int?> Jobs = Flag.OptionalValue("jobs", FlagKinds.Integer(1, 1_000_000, 100),
        "Maximum number of commands running at once. By default, as many as fit.").FromCommandLineOnly();

    public static readonly Flag<decimal> Cpus =
        Flag.Of("cpus", FlagKinds.Number(0, 1_000_000, 1), "1", "CPUs that each command needs.").FromCommandLineOnly();

    public static readonly Flag<decimal> Mem =
        Flag.Of("mem", MegabytesText.Kind, "32", "Memory that each command needs, in MB or as in 2G.").FromCommandLineOnly();

    public static readonly Flag<decimal> Disk =
        Flag.Of("disk", MegabytesText.Kind, "0", "Disk that each command needs, in MB or as in 2G.").FromCommandLineOnly();

    public static readonly Flag<decimal> Gpus =
        Flag.Of("gpus", Tasks.TaskFlags.GpuCount, "0", "Whole GPUs that each command needs.").FromCommandLineOnly();

    public static readonly Flag<string?> Out = Flag.Optional("out", FlagKinds.Path,
        "Directory for 0001.out, 0001.err and so on (by line number) and summary.tsv. Created if missing. Defaults to ./mesos-batch-ID.")
        .FromCommandLineOnly();

    public static readonly Flag<int> Retries = Flag.Integer("retries", 3,
        "Number of retries for a lost task. Failed tasks are not retried.", max: 100).FromCommandLineOnly();

    public static readonly Flag<string> Name = Flag.Text("name", "batch",
        "Display name of the framework, or the name of the job. A job's default is batch-ID.").FromCommandLineOnly();

    public static readonly Flag<bool> Detach = Flag.Bool("detach", false,
        "Stores the lines as a job, prints its name and exits. 'mesos job collect' fetches the outputs.").FromCommandLineOnly();

    public static readonly Flag<string?> After = Flag.Optional("after", FlagKinds.Word,
        "Runs that must succeed first, such as extract#3. A name alone means that job's latest run.").FromCommandLineOnly();

    public static readonly Flag<TimeSpan> FailoverTimeout = Flag.Of("failover_timeout",
        FlagKinds.Duration(TimeSpan.Zero, TimeSpan.FromDays(7), TimeSpan.FromHours(1)), "1hrs",
        "How long the tasks go on while this command is asleep, cut off or killed.").FromCommandLineOnly();

    /// <summary>The flags that only a job can honour.</summary>
    private static readonly Flag[] OfJob =
        [Detach, After, .. DefinitionFlags.Batch.FieldFlags.Where(flag => flag != Tasks.TaskFlags.Environment)];

    public static readonly FlagSet Set = new FlagSet("mesos batch",
        "Runs each line of a file as a task, across the cluster. Skips blank lines and # comments. Use - for standard input.",
        [ClusterFlags.Master, .. ClusterFlags.Access, ExecuteFlags.Role, ExecuteFlags.User, ExecuteFlags.Checkpoint,
            Jobs, Cpus, Mem, Disk, Gpus, Tasks.TaskFlags.Environment, Out, Retries, Name, FailoverTimeout, .. OfJob, ClusterFlags.Json],
        "FILE")
        .WithRule(OneFile).WithRule(AsksForSomething).WithRule(FitsItsMode);

    /// <summary>Whether the cluster keeps the lines as a job. Otherwise this command is their framework.</summary>
    public static bool IsStored(FlagValues values) => values.Get(Detach) || OfJob.Skip(1).Any(values.IsGiven);

    public static Resources WantedBy(FlagValues values) => Resources.Of(
        Resource.Scalar("cpus", Milli(values.Get(Cpus))), Resource.Scalar("mem", Milli(values.Get(Mem))),
        Resource.Scalar("disk", Milli(values.Get(Disk))), Resource.Scalar("gpus", Milli(values.Get(Gpus))));

    private static long Milli(decimal value) => (long)decimal.Round(value * 1000);

    private static string? OneFile(FlagValues values) => values.Positional.Length == 1 ? null
        : $"expected one FILE of commands, - for standard input, and got {values.Positional.Length}";

    private static string? FitsItsMode(FlagValues values)
    {
        if (values.Get(Detach) && values.IsGiven(Out)) return "--out has no effect with --detach: give it to 'mesos job collect'";
        if (IsStored(values) && !values.Get(ExecuteFlags.Checkpoint)) return "a job always checkpoints: remove --no-checkpoint";

        return IsStored(values) && values.IsGiven(FailoverTimeout)
            ? "--failover_timeout has no effect on a batch that runs as a job, which never needs this command: remove it"
            : null;
    }

    private static string? AsksForSomething(FlagValues values) =>
        WantedBy(values).IsEmpty ? "--cpus and --mem are both 0, and a task needs some resources: raise one" : null;
}
