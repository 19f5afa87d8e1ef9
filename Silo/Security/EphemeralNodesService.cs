using MesosOrleans.Audit;
using MesosOrleans.Security;
using MesosOrleans.Silo.Waiting;

namespace MesosOrleans.Silo.Security;

/// <summary>Retires the ephemeral nodes that stay away. Every silo does this, and doing it twice does no harm.</summary>
internal sealed partial class EphemeralNodesService(
    SiloIdentity identity, AccessStore store, NodeRetirement retirement, SupplyReader supplies, MasterDowntime downtime,
    AuditLog audit, TimeProvider time, ILogger<EphemeralNodesService> log) : BackgroundService
{
    private const string Actor = "ephemeral nodes";

    /// <summary>A look reads all nodes, so the pause grows with its duration.</summary>
    private const int RestFactor = 20;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(2), MaxPause = TimeSpan.FromMinutes(1);

    /// <summary>Nodes can outlive their token's record, so a cluster without such a token looks now and then too.</summary>
    private static readonly TimeSpan IdleInterval = TimeSpan.FromMinutes(10);

    private readonly EphemeralNodes _nodes = new();
    private readonly long _startedAt = time.GetTimestamp();
    private TimeSpan _downtimeSeen;
    private bool _hasEphemeralNodes;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        var pause = MinPause;
        var lookedAt = _startedAt;
        while (true)
        {
            await Task.Delay(pause, time, stoppingToken);
            var isUsed = _hasEphemeralNodes || identity.View.State.Tokens.Any(token => token.RetireAfter is not null);
            if (!isUsed && time.GetElapsedTime(lookedAt) < IdleInterval) continue;

            lookedAt = time.GetTimestamp();
            try
            {
                await Look(stoppingToken);
            }
            catch (Exception e) when (!stoppingToken.IsCancellationRequested)
            {
                _nodes.Reset();
                LogFailed(log, e.Message);
            }

            var rest = time.GetElapsedTime(lookedAt) * RestFactor;
            pause = TimeSpan.FromTicks(Math.Clamp(rest.Ticks, MinPause.Ticks, MaxPause.Ticks));
        }
    }

    private async Task Look(CancellationToken cancel)
    {
        var nodes = (await store.Nodes([null])).Values;
        _hasEphemeralNodes = nodes.Any(node => node.RetireAfter is not null);
        if (!_hasEphemeralNodes) return;

        var connected = (await supplies.Read(cancel)).Agents.Where(agent => agent.Connected);
        var present = connected.Select(agent => NodeLife.NodeOf(agent.Info) ?? "").ToHashSet();
        if (downtime.HasGrown(ref _downtimeSeen)) _nodes.Reset();

        var due = _nodes.Observe(nodes, present, time.GetElapsedTime(_startedAt));
        if (due is []) return;

        var agents = await retirement.AgentsByNode();
        foreach (var node in due)
        {
            try
            {
                await Retire(node, [.. agents[node.Id]]);
            }
            catch (Exception e) when (!cancel.IsCancellationRequested)
            {
                LogFailed(log, e.Message);
            }
        }
    }

    private async Task Retire(StoredNode node, Protocol.SlaveInfo[] agents)
    {
        var shown = await retirement.Inspect(agents);
        if (Array.Exists(shown, agent => agent.Connected) || await retirement.VolumeProblem(shown, node.Names) is not null) return;

        await retirement.Retire(node.Id, node.Names, agents, Actor);
        LogRetired(log, node.Id, node.Names[0]);
        audit.Record(new()
        {
            Account = "/joins",
            Source = identity.Self.Address,
            Action = "retire ephemeral",
            Target = $"node={node.Id} name={node.Names[0]}",
            Result = AuditEntry.Accepted,
        });
    }

    [LoggerMessage(7327, LogLevel.Information, "Retired the ephemeral node {Node} at {Name}, which has stayed away")]
    private static partial void LogRetired(ILogger log, string node, string name);

    [LoggerMessage(7326, LogLevel.Debug, "Ephemeral nodes wait for their retirement: {Reason}")]
    private static partial void LogFailed(ILogger log, string reason);
}
