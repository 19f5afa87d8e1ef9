using MesosOrleans.Authentication;

namespace MesosOrleans.Flags;

internal static class JoinFlags
{
    public static readonly Flag<JoinToken?> Join = Flag.Optional(
        "join", new FlagKind<JoinToken>("TOKEN", "a token from 'mesos init' or 'mesos token create'", JoinToken.Parse),
        "Joins a secure cluster, and keeps the identity and settings in the work directory. Later starts do not need the token, "
        + "so its file or variable may then be missing or blank.").AsSecret().OnlyForJoin();

    public static readonly Flag<TimeSpan> CertificateLifetime = Flag.Duration("certificate_lifetime", "90days",
        "Lifetime of the certificates that a cluster from 'mesos init' issues. They are renewed after half of it.",
        min: TimeSpan.FromSeconds(10), max: TimeSpan.FromDays(825));

    public static readonly Flag<bool> AgentsEnforceLimits = Flag.Bool("agents_enforce_limits", false,
        "The default of --enforce_limits for agents that join with a token, from their next start. 'mesos init' turns it on.");

    public static readonly Flag<string?> SiloNames = Flag.Text("silo_names",
        "Further DNS names and addresses of this silo, with commas. They go into its certificate, tokens and saved logins.");

    public static string? Validate(FlagValues values) =>
        values.Folder is null && Array.Find<Flag>([CertificateLifetime, AgentsEnforceLimits, SiloNames], values.IsGiven) is { } flag
            ? $"--{flag.Name} has no effect, because 'mesos init' has not set up this work directory"
            : null;
}
