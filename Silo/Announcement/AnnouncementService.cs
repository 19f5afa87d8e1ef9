using MesosOrleans.Announcement;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Silo.Http;
using MesosOrleans.Silo.Libprocess;
using MesosOrleans.ZooKeeper;

namespace MesosOrleans.Silo.Announcement;

/// <summary>Keeps this silo's address announced in ZooKeeper, as <see cref="AnnouncementPlan"/> decides.</summary>
internal sealed partial class AnnouncementService(
    FlagValues flags, LibprocessMaster master, ISiloGateways cluster, TimeProvider time, IHostApplicationLifetime lifetime,
    ILogger<AnnouncementService> log) : BackgroundService
{
    private const int PollsPerTimeout = 10;

    private readonly string _address = new HostPort(master.Info.Ip, master.Info.Port).ToString();
    private readonly string[] _labels = AnnouncementPlan.LabelsOf(flags.Get(ZooKeeperFlags.Format));
    private readonly string _clusterPrefix = Uri.EscapeDataString(cluster.ClusterId) + ",";
    private volatile bool _mustRenew;

    /// <summary>
    /// Replaces the leading node, which makes every libmesos driver and agent register again. Nothing else calls back an agent of Mesos
    /// 0.19. Returns false without <c>--zk</c>.
    /// </summary>
    public bool Renew() => _mustRenew = flags.Get(ZooKeeperFlags.Url) is not null;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (flags.Get(ZooKeeperFlags.Url) is not { } url)
        {
            return;
        }

        await Task.Delay(Timeout.Infinite, lifetime.ApplicationStarted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await using var client = new ZooKeeperClient(url, flags.Get(ZooKeeperFlags.SessionTimeout));
        for (var logged = ""; ;)
        {
            var (level, state) = (LogLevel.Information, "");
            try
            {
                state = await Announce(client, url.Path, stoppingToken);
            }
            catch (IOException e)
            {
                (level, state) = (LogLevel.Warning, $"this silo cannot announce itself, and keeps trying: {e.Message}");
            }

            if (state != logged)
            {
                logged = state;
                LogState(log, level, url, state);
            }

            await Task.Delay(client.SessionTimeout / PollsPerTimeout, time, stoppingToken);
        }
    }

    /// <summary>Returns the state in words.</summary>
    private async Task<string> Announce(ZooKeeperClient client, string path, CancellationToken cancel)
    {
        var holder = _clusterPrefix + master.Info.Id;
        while (true)
        {
            var nodes = await MasterNode.ReadAll(client, path, cancel);
            if (nodes.Find(node => node.Holders.Any(name => !name.StartsWith(_clusterPrefix, StringComparison.Ordinal))) is { } foreign)
            {
                throw new IOException($"the silo at {foreign.Address} belongs to another cluster; give both the same --cluster_database, "
                    + "or each a --zk path of its own");
            }

            var plan = AnnouncementPlan.Of(nodes, _address, _labels, cluster.Masters);
            var unheld = plan.Own.Where(node => !node.Holders.Contains(holder)).ToList();
            if (plan.Own.Count == 0)
            {
                await client.CreatePath(path, cancel);
                await client.Commit([], NewNodes(path), cancel);
            }
            else if (plan.Stale.Count + unheld.Count > 0)
            {
                await client.Commit(
                    plan.Stale.Select(node => $"{path}/{node.Name}"),
                    unheld.Select(node => ($"{path}/{node.Name}/{holder}", Array.Empty<byte>(), CreateMode.Ephemeral)), cancel);
            }
            else if (_mustRenew)
            {
                var leading = nodes.Where(node => !node.IsEphemeral && node.Address == nodes[0].Address)
                    .SelectMany(node => node.Holders.Select(name => $"{path}/{node.Name}/{name}").Append($"{path}/{node.Name}"));
                _mustRenew = !nodes[0].IsEphemeral
                    && !await client.Commit(leading, nodes[0].Address == _address ? NewNodes(path) : [], cancel);
            }
            else
            {
                return $"this silo is announced as {plan.Own[0].Name}, and clients go to "
                    + $"{(nodes[0].IsEphemeral ? "the Mesos master at " : "")}{nodes[0].Address}";
            }
        }
    }

    private IEnumerable<(string Path, byte[] Data, CreateMode Mode)> NewNodes(string path)
    {
        var message = MasterInfoMessage.Of(master.Info, MesosRelease.OfApis);
        return _labels.Select(label => ($"{path}/{label}", MasterNode.DataOf(label, message), CreateMode.PersistentSequential));
    }

    [LoggerMessage(EventId = 4700, Message = "ZooKeeper {Url}: {State}")]
    private static partial void LogState(ILogger log, LogLevel level, ZooKeeperUrl url, string state);
}
