using MesosOrleans.ZooKeeper;

namespace MesosOrleans.Flags;

/// <summary>The flags with which silos announce themselves in ZooKeeper.</summary>
internal static class ZooKeeperFlags
{
    public static readonly Flag<ZooKeeperUrl?> Url = Flag.Optional("zk",
        new FlagKind<ZooKeeperUrl>("URL", ZooKeeperUrl.Expected, ZooKeeperUrl.Parse, url => url.ToString()),
        "ZooKeeper path where the silos announce themselves to clients, as zk://HOST:PORT/PATH. Several silos still need "
        + "--cluster_database.");

    public static readonly Flag<string> Format = Flag.Choice("zk_format", "json",
        "Format of the announcement. libmesos before 0.23 needs protobuf or both, and pymesos needs json.", "json", "protobuf", "both");

    public static readonly Flag<TimeSpan> SessionTimeout = Flag.Duration("zk_session_timeout", "10secs",
        "Time after which ZooKeeper ends the session of a silo that does not respond.", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));

    public static readonly Flag[] All = [Url, Format, SessionTimeout];
}
