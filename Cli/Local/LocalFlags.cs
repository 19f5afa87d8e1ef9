using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Local;

/// <summary>The flags of <c>mesos local</c>: a few of its own, and all of silo and agent, which are passed on to those that know them.</summary>
internal static class LocalFlags
{
    public static readonly Flag<int> Agents = Flag.Integer("agents", 1, "Number of agents.", min: 0, max: 1000).FromCommandLineOnly();

    public static readonly Flag<int> Port =
        Flag.Port("port", "5050", "The silo's HTTP port; 0 picks a free one. Agents always pick free ports.");

    public static readonly Flag<string?> WorkDir = Flag.Optional("work_dir", FlagKinds.Path,
        "Directory for silo/, agent-N/ and their logs. Defaults to a new directory that is deleted on exit. It lies in TMPDIR if that is "
        + "set, and else in ~/.local/state/mesos, or for root in /var/lib/mesos.");

    public static readonly Flag<bool> Verbose = Flag.Bool(
        "verbose", false, "Prints the silo's and agents' logs, prefixed with their names.").FromCommandLineOnly();

    private static readonly string[] OfOneProcess = ["master", "advertise_port", "config_dir", "join"];

    public static readonly FlagSet Set = new FlagSet("mesos local", "Runs a silo and agents on this machine until Ctrl-C or SIGTERM.",
        [Agents, Port, WorkDir, Verbose]).Sharing("port", "work_dir")
        + SiloFlags.Set.Without(OfOneProcess) + AgentFlags.Set.Without(OfOneProcess);
}
