using System.Collections.Immutable;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.Cli.Tasks;

/// <summary>
/// The flags that say what a task is. They are read from the command line alone: <c>MESOS_RESOURCES</c> in the environment is for an agent.
/// </summary>
internal static class TaskFlags
{
    public static readonly Flag<string?> Name = Flag.Optional("name", FlagKinds.Word, "Display name of the task.").FromCommandLineOnly();

    public static readonly Flag<string?> Command = Flag.Optional("command", FlagKinds.Word, "Shell command that the task runs.")
        .FromCommandLineOnly().AsVerbatim();

    public static readonly Flag<Resources> Resources = Flag.Of("resources",
        new FlagKind<Resources>("RESOURCES", "resources, for example cpus:1;mem:128", ParseResources), "cpus:1;mem:128",
        "Resources that the task needs.").FromCommandLineOnly();

    public static readonly Flag<ImmutableArray<EnvironmentVariable>> Environment = Flag.Of("env",
        new FlagKind<ImmutableArray<EnvironmentVariable>>("NAME=VALUE", "NAME=VALUE or a JSON object of strings",
            TaskEnvironment.Parse), "{}",
        "A variable for the command. Repeat the flag, or give a JSON object.").FromCommandLineOnly().AsRepeatable().AsConcealed();

    public static readonly FlagKind<decimal> GpuCount = FlagKinds.Number(0, 1_000_000, 1)
        .Where("a whole number, for example 1; fractions of GPUs are not supported", decimal.IsInteger);

    public static readonly Flag<decimal?>[] Amounts =
    [
        Flag.OptionalValue("cpus", FlagKinds.Number(0.001m, 1_000_000, 1), "CPUs that the task needs.").FromCommandLineOnly(),
        Flag.OptionalValue("mem", MegabytesText.Kind, "Memory that the task needs, such as 512M.").FromCommandLineOnly(),
        Flag.OptionalValue("disk", MegabytesText.Kind, "Disk that the task needs, such as 2G.").FromCommandLineOnly(),
        Flag.OptionalValue("gpus", GpuCount, "Whole GPUs that the task needs.").FromCommandLineOnly(),
    ];

    public static readonly Flag<string?> Image = Flag.Optional("docker_image", FlagKinds.Word,
        "Image to run the command in, such as alpine:3. Without --command, the image's own command runs.")
        .FromCommandLineOnly();

    public static readonly Flag<TimeSpan?> Timeout = Flag.OptionalValue("timeout",
        new FlagKind<TimeSpan>("DURATION", "a duration, for example 10mins", DurationText.Parse, DurationText.Format),
        "Kills the task and exits with 124 after this time, including the wait for an offer. Unlimited by default.")
        .FromCommandLineOnly();

    /// <summary>--resources, with the amounts that have flags of their own.</summary>
    public static Resources ResourcesOf(FlagValues values) => Amounts.Where(values.IsGiven).Aggregate(values.Get(Resources), (all, flag) =>
        values.IsGiven(Resources) && all.Milli(flag.Name) > 0
            ? throw new FlagException($"--{flag.Name} and --resources both set {flag.Name}: remove one")
            : all.Where(one => one.Name != flag.Name) + Values.Resources.Of(
                Resource.Scalar(flag.Name, (long)(values.Get(flag)!.Value * 1000))));

    /// <summary>Only a framework that wants GPUs asks for the agents that assign them.</summary>
    public static ImmutableArray<FrameworkCapability> CapabilitiesFor(Resources wanted) =>
        wanted.Milli(WholeGpus.Name) > 0 ? [new(FrameworkCapabilityType.GpuResources)] : [];

    private static Resources ParseResources(string text)
    {
        var resources = Values.Resources.Parse(MegabytesText.Expand(CommentedText.WithoutComments(text))).Allocatable;
        return resources.IsEmpty ? throw new FormatException($"'{text}' asks for nothing: expected for example cpus:1;mem:128") : resources;
    }
}
