using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Options;
using Orleans.Configuration;

namespace MesosOrleans.Silo.Membership;

/// <summary>
/// Finds a silo dead at once if its process has ended on a machine that lives. Orleans waits for three missed probes, since a silo may only pause; but the port of one that pauses still takes connections.
/// So when a connection between silos ends, this one knocks at the ports of those that have its address, and votes against each that refuses (<see cref="DeathVote"/>). What it misses is left to the probes.
/// </summary>
internal sealed partial class DeathWatchService(
    ISiloStatusOracle silos, IMembershipTable table, IClusterMembershipService membership, IOptions<ClusterMembershipOptions> options, TimeProvider time, ILogger<DeathWatchService> log)
    : BackgroundService
{
    /// <summary>Ends that wait for their knocks; and how often the table is read for one vote.</summary>
    private const int Most = 10;

    /// <summary>Until the second knock, since the kernel closes the sockets of a process one after the other; and until a declaration is looked for.</summary>
    private static readonly TimeSpan Again = TimeSpan.FromMilliseconds(100);

    /// <summary>A machine that lives refuses at once.</summary>
    private static readonly TimeSpan KnockMax = TimeSpan.FromSeconds(2);

    /// <summary>Who connects and says nothing is not waited for longer.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly Channel<SiloAddress[]> _suspects = Channel.CreateBounded<SiloAddress[]>(Most);

    /// <summary>Before TLS is configured: a knock does not shake hands.</summary>
    public static void Stand(ISiloBuilder silo)
    {
        silo.Services.AddSingleton<DeathWatchService>().AddHostedService(provider => provider.GetRequiredService<DeathWatchService>());
        silo.Configure<SiloConnectionOptions>(connections =>
        {
            connections.ConfigureSiloOutboundConnection(Watch);
            connections.ConfigureSiloInboundConnection(inbound => Watch(inbound.Use(PassOverKnocks)));
        });
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        await foreach (var suspects in _suspects.Reader.ReadAllAsync(stoppingToken))
        {
            await Task.WhenAll(suspects.Select(silo => Knock(silo, stoppingToken)));
        }
    }

    private static void Watch(IConnectionBuilder connections) => connections.Use(next => async connection =>
    {
        var (watch, peer) = (connections.ApplicationServices.GetRequiredService<DeathWatchService>(), (IPEndPoint)connection.RemoteEndPoint!);
        try
        {
            await next(connection);
        }
        finally
        {
            watch.Ended(peer.Address.MapToIPv6());
        }
    });

    /// <summary>A connection without a byte is no silo's: were its end a reason to knock, silos would never stop.</summary>
    private static ConnectionDelegate PassOverKnocks(ConnectionDelegate next) => async connection =>
    {
        if (await Gateway.FirstBytes.Peek(connection, Patience) is not null)
        {
            await next(connection);
        }
    };

    /// <summary>A connection that the other side has made does not show its port. Silos elsewhere are left alone: their connections stand, whatever a firewall does to new ones.</summary>
    private void Ended(IPAddress peer)
    {
        SiloAddress[] suspects = [.. silos.GetApproximateSiloStatuses(onlyActive: true).Keys.Where(silo => !silo.Equals(silos.SiloAddress) && silo.Endpoint.Address.MapToIPv6().Equals(peer))];
        if (suspects.Length > 0)
        {
            _suspects.Writer.TryWrite(suspects);
        }
    }

    private async Task Knock(SiloAddress silo, CancellationToken stop)
    {
        try
        {
            if (await Refuses(silo, TimeSpan.Zero, stop) || await Refuses(silo, Again, stop))
            {
                await Vote(silo, stop);
            }
        }
        catch (Exception e) when (!stop.IsCancellationRequested)
        {
            LogFailed(log, silo, e.Message);
        }
    }

    private async Task<bool> Refuses(SiloAddress silo, TimeSpan after, CancellationToken stop)
    {
        await Task.Delay(after, time, stop);
        using var socket = new Socket(silo.Endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(stop);
        patience.CancelAfter(KnockMax);
        try
        {
            await socket.ConnectAsync(silo.Endpoint, patience.Token);
            return false;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // Silence, or no route, may be the fault of this silo's own network.
            return e is SocketException { SocketErrorCode: SocketError.ConnectionRefused };
        }
    }

    /// <summary>Silos vote at the same moment, and the table takes one write for each of its versions: who comes second reads the vote of the first.</summary>
    private async Task Vote(SiloAddress suspect, CancellationToken stop)
    {
        for (var i = 0; i < Most; i++)
        {
            var (rows, now) = (await table.ReadAllAsync(stop), time.GetUtcNow().UtcDateTime);
            var verdict = DeathVote.Judge(rows.Members.Select(row => row.Item1), silos.SiloAddress, suspect, now, options.Value);
            if (verdict == DeathVerdict.Leave)
            {
                return;
            }

            if (verdict == DeathVerdict.Declare)
            {
                LogDeclared(log, suspect);
                // Orleans writes it later, tells the others, and does not say if another write came first.
                await membership.TryKill(suspect);
                await Task.Delay(Again, time, stop);
                continue;
            }

            var (row, tag) = rows.TryGet(suspect)!;
            row.AddOrUpdateSuspector(silos.SiloAddress, now, options.Value.NumVotesForDeathDeclaration);
            if (await table.UpdateRowAsync(row, tag, rows.Version.Next(), stop))
            {
                LogVoted(log, suspect);
                return;
            }
        }
    }

    [LoggerMessage(141, LogLevel.Warning, "Silo {Silo} refuses connections: this one votes that it is dead")]
    private static partial void LogVoted(ILogger log, SiloAddress silo);

    [LoggerMessage(142, LogLevel.Warning, "Silo {Silo} refuses connections, and there are enough votes: this one declares it dead")]
    private static partial void LogDeclared(ILogger log, SiloAddress silo);

    [LoggerMessage(105, LogLevel.Warning, "No vote on silo {Silo}, which is left to the probes: {Reason}")]
    private static partial void LogFailed(ILogger log, SiloAddress silo, string reason);
}
