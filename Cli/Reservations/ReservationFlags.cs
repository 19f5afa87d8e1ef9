using System.Collections.Immutable;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Reservations;

/// <summary>The flags that <c>mesos reserve</c>, <c>unreserve</c> and <c>volumes</c> share.</summary>
internal static class ReservationFlags
{
    public static readonly Flag<string?> Agent =
        Flag.Text("agent", "Selects by agent: a hostname, or a full or partial ID.").FromCommandLineOnly();

    public static readonly Flag<string?> Role = Flag.Text("role", "Selects by role.").FromCommandLineOnly();

    public static readonly Flag<ImmutableArray<Label>?> Labels = Flag.OptionalValue("labels",
        new FlagKind<ImmutableArray<Label>>("KEY=VALUE,...", "labels, for example app=db,shard=1", ParseLabels),
        "The reservation's labels.").FromCommandLineOnly();

    public static readonly Flag<string?> ReservedBy =
        Flag.Text("reserved_by", "Selects the reservation that this principal made.").FromCommandLineOnly();

    public static readonly Flag<string?> Disk =
        Flag.Text("disk", "Root of the PATH or MOUNT disk to use, as in the agent's --resources.").FromCommandLineOnly();

    public static readonly Flag[] Common = [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json];

    public static ReservationChoice ChoiceOf(FlagValues values) => new(values.Get(Disk), values.Get(Labels), values.Get(ReservedBy));

    /// <summary>Refuses the flags of a command that this form of it would ignore.</summary>
    public static void AllowOnly(FlagValues values, string form, params Flag[] allowed)
    {
        if (values.Set.Flags.Except(Common).Except(allowed).FirstOrDefault(values.IsGiven) is { } flag)
        {
            throw new CliException($"--{flag.Name} has no effect on {form}; leave it out", ExitCodes.BadUsage);
        }
    }

    private static ImmutableArray<Label> ParseLabels(string text) => [.. text.Split(',').Select(pair =>
        pair.Split('=', 2, StringSplitOptions.TrimEntries) is [{ Length: > 0 } key, var value]
            ? new Label(key, value)
            : throw new FormatException($"'{pair}' is not KEY=VALUE"))];
}
