using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Flags;

/// <summary>The flags that silo and agent have in common, with the same meaning and default.</summary>
public static class ProcessFlags
{
    /// <summary>The address to listen on. Mesos has no default and takes the host's address; here it is loopback.</summary>
    public static readonly Flag<IPAddress> Ip = Flag.Of("ip", FlagKinds.Ip, "127.0.0.1", "Address to listen on.");

    /// <summary>The name that others are told; null if absent. <see cref="AdvertisedName"/> says what holds then.</summary>
    public static readonly Flag<string?> Hostname = Flag.Optional("hostname", FlagKinds.Word,
        "Host name to advertise. Defaults to localhost on loopback, and otherwise to the system's host name.");

    /// <summary>The least severe lines that are logged: <c>INFO</c>, <c>WARNING</c> or <c>ERROR</c>.</summary>
    public static readonly Flag<string> LoggingLevel = Flag.Choice(
        "logging_level", "INFO", "Minimum level to log. With --quiet, it applies only to log files.", "INFO", "WARNING", "ERROR");

    /// <summary>Nothing is logged to standard error.</summary>
    public static readonly Flag<bool> Quiet = Flag.Bool("quiet", false, "Logs nothing to standard error.");

    /// <summary>The directory for log files; none are written if absent.</summary>
    public static readonly Flag<string?> LogDir =
        Flag.Optional("log_dir", FlagKinds.Path, "Directory for log files. Created if missing. By default, no files are written.");

    /// <summary>How much one client may have open at once.</summary>
    public static readonly Flag<int> MaxOpenPerClient = Flag.Integer("max_open_per_client", 5_000,
        "Maximum connections per address and port, and open HTTP requests and frameworks per principal. Raise it if many clients "
        + "share one address.", min: 1);

    internal static readonly Flag<IPAddress?> AdvertiseIp = Flag.Optional("advertise_ip",
        FlagKinds.Ip.Where("one host's address, for example 10.0.0.1", ip => !ip.Equals(IPAddress.Any) && !ip.Equals(IPAddress.IPv6Any)),
        "Address that other machines use to reach this process, if it is not --ip, as behind NAT.");

    internal static readonly Flag<int?> AdvertisePort = Flag.OptionalValue("advertise_port", FlagKinds.Integer(1, ushort.MaxValue, 5050),
        "HTTP port that other machines use to reach this process, if it is not --port.");

    internal static readonly Flag<bool> HostnameLookup = Flag.Bool("hostname_lookup", true,
        "Without --hostname: true looks up the name of the advertised address, and false uses the address. "
        + "If unset, --advertise_ip is looked up, or else the system's host name is used.").WithoutShownDefault();

    internal static readonly Flag<string?> IpDiscoveryCommand = Flag.Optional("ip_discovery_command", FlagKinds.Word,
        "Shell command that prints the address to listen on, in place of --ip.");

    internal static readonly Flag<string?> ConfigDir = Flag.Optional("config_dir", FlagKinds.Path,
        "Directory with one file for each flag, such as /etc/mesos-master or /etc/mesos-agent. Only the command line overrides it.")
        .AsPath();

    internal static readonly Flag[] Deployment = [AdvertiseIp, AdvertisePort, HostnameLookup, IpDiscoveryCommand, ConfigDir];

    /// <summary>
    /// The name by which others shall reach this process: of its address, as Mesos looks it up. The system's name need not lead to loopback.
    /// </summary>
    /// <param name="values">Values of a set that holds both flags.</param>
    public static string AdvertisedName(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        return HostnameOf(values, values.GetOrDefault(AdvertiseIp) ?? values.Get(Ip));
    }

    /// <summary>As <see cref="AdvertisedName"/>, for a caller that has resolved a wildcard <c>--ip</c> to one address.</summary>
    internal static string HostnameOf(FlagValues values, IPAddress advertised, Func<IPAddress, IPHostEntry>? resolve = null)
    {
        if (values.Get(Hostname) is { } given) return given;
        if (!values.GetOrDefault(HostnameLookup)) return advertised.ToString();
        if (IPAddress.IsLoopback(values.GetOrDefault(AdvertiseIp) ?? values.Get(Ip))) return "localhost";

        // Release 0.1.0 had neither flag. Its machines keep their names, which whitelists and certificates contain.
        var isAsked = new Flag[] { HostnameLookup, AdvertiseIp }.Any(flag => values.Set.Flags.Contains(flag) && values.IsGiven(flag));
        if (!isAsked || advertised.Equals(IPAddress.Any) || advertised.Equals(IPAddress.IPv6Any)) return Dns.GetHostName();
        try
        {
            return (resolve ?? Dns.GetHostEntry)(advertised).HostName;
        }
        catch (SocketException)
        {
            // As in Mesos, an address without a name stands for itself.
            return advertised.ToString();
        }
    }
}
