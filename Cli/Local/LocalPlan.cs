using System.Globalization;
using System.Net;
using MesosOrleans.Flags;

namespace MesosOrleans.Cli.Local;

/// <summary>What <c>mesos local</c> starts, with which flags and in which directories. Pure.</summary>
internal sealed class LocalPlan(FlagValues values, string workDir)
{
    public int Agents => values.Get(LocalFlags.Agents);

    public string SiloLog => Path.Combine(workDir, "silo.log");

    /// <summary>Where the <see cref="LocalCredential"/> goes; null if the user has given the silo other credentials.</summary>
    public string? CredentialPath =>
        values.Get(SecurityFlags.Credentials) is null ? Path.Combine(workDir, LocalCredential.FileName) : null;

    public string[] SiloArguments =>
    [
        $"--work_dir={Path.Combine(workDir, "silo")}",
        $"--port={values.Get(LocalFlags.Port).ToString(CultureInfo.InvariantCulture)}",
        .. CredentialPath is null ? Array.Empty<string>() : [$"--credentials={CredentialPath}"],
        // The cluster is its owner's, and so is work that names no user.
        .. values.IsGiven(SiloFlags.DefaultUser) ? Array.Empty<string>() : [$"--default_user={OwnerName}"],
        .. values.Forward(SiloFlags.Set, "work_dir", "port", "ip_discovery_command"),
    ];

    private static string OwnerName => Environment.UserName is [_, ..] name ? name : "root";

    private bool KeepsTasks => values.IsGiven(AgentFlags.KillTasksOnExit) && !values.Get(AgentFlags.KillTasksOnExit);

    public static string AgentName(int number) => $"agent-{number.ToString(CultureInfo.InvariantCulture)}";

    public string AgentLog(int number) => Path.Combine(workDir, AgentName(number) + ".log");

    /// <param name="number">From 1.</param>
    /// <param name="master">Where the silo answers.</param>
    public string[] AgentArguments(int number, Uri master) =>
    [
        $"--master={master.Authority}",
        $"--work_dir={Path.Combine(workDir, AgentName(number))}",
        "--port=0",
        // The name of this machine need not lead to the address that the agents listen on.
        .. values.IsGiven(AgentFlags.Hostname) ? Array.Empty<string>() : [$"--hostname={master.Host.Trim('[', ']')}"],
        // A few agents of one machine crowd out nobody.
        .. values.IsGiven(AgentFlags.RegistrationBackoffFactor) ? Array.Empty<string>() : [$"--{AgentFlags.RegistrationBackoffFactor.Name}=0secs"],
        // Nothing restarts these agents. The short timeout lets the launchers end the tasks of an agent that crashes.
        .. values.IsGiven(AgentFlags.KillTasksOnExit) ? Array.Empty<string>() : [$"--{AgentFlags.KillTasksOnExit.Name}=true"],
        .. KeepsTasks || values.IsGiven(AgentFlags.RecoveryTimeout) ? Array.Empty<string>() : ["--recovery_timeout=2secs"],
        .. values.Forward(AgentFlags.Set, "master", "work_dir", "port", "ip_discovery_command"),
    ];

    /// <summary>The address for people and agents of this machine: where the silo listens on all addresses, loopback.</summary>
    /// <param name="ready">What the silo says: <c>http://IP:PORT</c>.</param>
    public static Uri Reachable(string ready)
    {
        var said = new Uri(ready);
        return IPAddress.TryParse(said.Host.Trim('[', ']'), out var ip) && (ip.Equals(IPAddress.Any) || ip.Equals(IPAddress.IPv6Any))
            ? new UriBuilder(said) { Host = "127.0.0.1" }.Uri
            : said;
    }
}
