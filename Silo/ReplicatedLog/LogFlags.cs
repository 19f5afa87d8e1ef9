using System.Globalization;
using MesosOrleans.Connection;
using MesosOrleans.Flags;

namespace MesosOrleans.Silo.ReplicatedLog;

/// <summary>The flags of <c>mesos log</c>. Where the log is, they say as those of the silo do, and the environment of a silo serves for both.</summary>
internal static class LogFlags
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Longest = TimeSpan.FromDays(30);

    private static readonly FlagKind<long> Position = new("POSITION", "a position of the log, for example 17", text =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var position)
            ? position : throw new FormatException($"'{text}' is not a position: expected a whole number of 0 or more, for example 17"));

    public static readonly Flag<string?> WorkDir = Flag.Optional("work_dir", FlagKinds.Path,
        "Work directory of a silo that keeps its log in a file. Unused if databases are given.");

    public static readonly Flag<bool> Json = Flag.Bool("json", false, "Prints JSON.").FromCommandLineOnly();

    public static readonly Flag<long?> From = Flag.OptionalValue("from", Position,
        "First position to print. Defaults to the start of the log.").FromCommandLineOnly();

    public static readonly Flag<long?> To = Flag.OptionalValue("to", Position,
        "Last position to print. Defaults to the end of the log.").FromCommandLineOnly();

    public static readonly Flag<string?> OneReplica = Flag.Optional("replica", LogReplicasText.One,
        "Prints only this replica's entries. By default, prints what any replica has learned.").AsSecret().FromCommandLineOnly();

    public static readonly Flag<string> Replica = Flag.Required("replica", LogReplicasText.One,
        "Replica name, as shown by 'mesos log status'. A new replica can also be a connection string with its own user and password.")
        .AsSecret().FromCommandLineOnly();

    public static readonly Flag<string?> Master = Flag.Optional("master", MasterLocator.Kind,
        "Comma-separated HTTP addresses of silos. If no database is given, a silo makes the change, subject to the change_log ACL.");

    public static readonly Flag<TimeSpan?> Timeout = Flag.OptionalValue("timeout", FlagKinds.Duration(Shortest, Longest, TimeSpan.FromSeconds(10)),
        "Exits with 124 after this time. Unlimited by default.").FromCommandLineOnly();

    public static readonly Flag<bool> SkipUnreachable = Flag.Bool("skip_unreachable", false,
        "Continues without an unreachable minority of replicas, and discards entries that only they hold.").FromCommandLineOnly();

    public static readonly Flag<string> Input = Flag.Required("input", FlagKinds.Path,
        "File with the size of one append on each line, for example 512B.").FromCommandLineOnly();

    public static readonly Flag<string> Output = Flag.Required("output", FlagKinds.Path,
        "File to overwrite with the duration of each append.").FromCommandLineOnly();

    public static readonly Flag<string> Type =
        Flag.Choice("type", "random", "Content of the appended bytes.", "zero", "one", "random").FromCommandLineOnly();

    private static readonly Flag[] Place = [SiloFlags.LogReplicas, SiloFlags.LogName, SiloFlags.ClusterDatabase, WorkDir];

    private const string NoPlace =
        "name the log as its silos do: with --log_replicas, else --cluster_database, else --work_dir, each also in the environment";

    public static readonly FlagSet Status = Set("status",
        "Shows the status of the log and each replica. Exits with 1 unless a quorum is voting.", Json);

    public static readonly FlagSet Read = Set("read", "Prints the log's entries in order.", From, To, OneReplica, Json, Timeout)
        .WithRule(RangeIsForward);

    public static readonly FlagSet Initialize = Set("initialize",
        "Creates a log on unused replicas, all of which must answer. Leaves an existing log unchanged.", SiloFlags.Quorum, Json, Timeout)
        .WithRule(SiloFlags.QuorumIsMajority);

    public static readonly FlagSet Accept = Set("accept",
        "Merges and accepts the replicas' contents after a failover or restore that may have lost entries.",
        SkipUnreachable, Json, Timeout);

    public static readonly FlagSet AddReplica = EnsembleSet("add-replica",
        "Adds a replica once it has caught up. Run it again to resume after an interruption.");

    public static readonly FlagSet RemoveReplica = EnsembleSet("remove-replica",
        "Removes a replica, unless too few complete ones would remain. Run it again to resume after an interruption.");

    public static readonly FlagSet ResetReplica = EnsembleSet("reset-replica",
        "Erases a replica and refills it from the others. Use it after restoring the replica's database from a backup.");

    public static readonly FlagSet Benchmark = Set("benchmark",
        "Times appends to a temporary log in the same databases. Does not touch the registry.",
        Input, Output, Type, SiloFlags.Quorum, Json).WithRule(SiloFlags.QuorumIsMajority);

    /// <summary>Whether the flags say where the log is; else a silo has to know.</summary>
    public static bool NamesPlace(FlagValues values) =>
        values.Get(SiloFlags.LogReplicas) is not null || values.Get(SiloFlags.ClusterDatabase) is not null || values.Get(WorkDir) is not null;

    /// <summary>The flags of a command that takes the log's place and one file.</summary>
    public static FlagSet ForFile(string name, string summary, params ReadOnlySpan<Flag> flags) =>
        new FlagSet(name, summary, [.. Place, .. flags], "FILE")
            .WithRule(values => values.Positional is [{ Length: > 0 }] ? null : $"name one file, as in '{name} cluster.backup'")
            .WithRule(values => NamesPlace(values) ? null : NoPlace);

    private static FlagSet Set(string command, string summary, params ReadOnlySpan<Flag> flags) => new FlagSet(
        $"mesos log {command}", summary, [.. Place, .. flags]).WithRule(values => NamesPlace(values) ? null : NoPlace);

    private static FlagSet EnsembleSet(string command, string summary) => new FlagSet(
        $"mesos log {command}", summary, [.. Place, Replica, Json, Timeout, Master, SecurityFlags.Credential, .. TlsFlags.All])
        .WithRule(values => NamesPlace(values) || values.Get(Master) is not null ? null : $"{NoPlace}; or have a silo change it, with --master");

    private static string? RangeIsForward(FlagValues values) => values.Get(To) < values.Get(From)
        ? $"bad read range: --to={values.Get(To)} lies before --from={values.Get(From)}" : null;
}
