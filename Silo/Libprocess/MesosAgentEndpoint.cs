using System.Net;
using MesosOrleans.Authentication;
using MesosOrleans.Authorization;
using MesosOrleans.Libprocess;
using MesosOrleans.MesosAgents;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Silo.Announcement;
using MesosOrleans.Wire;

namespace MesosOrleans.Silo.Libprocess;

/// <summary>Carries the messages of Mesos agents to their grains, which answer from whichever silo they run on.</summary>
internal sealed partial class MesosAgentEndpoint(
    LibprocessTransport transport, LibprocessMaster master, PeerAuthentication peers, IGrainFactory grains,
    AuthenticationSettings authentication, CredentialsSource credentials, AuthorizationService authorization,
    AnnouncementService announcement, ILogger<MesosAgentEndpoint> log) : IMesosAgentHost
{
    /// <summary>They concern oversubscription, resource providers and operations, none of which is used on a Mesos agent.</summary>
    private static readonly string[] Unused = ["mesos.internal.UpdateSlaveMessage", "mesos.internal.UpdateOperationStatusMessage"];

    private bool _hasRecalled;

    public void Map()
    {
        foreach (var name in MesosAgentReport.Names)
        {
            transport.Handle(LibprocessMaster.Actor, name, (sender, body) => Forward(sender, name, body));
        }

        foreach (var name in Unused)
        {
            transport.Handle(LibprocessMaster.Actor, name, (_, _) => ValueTask.CompletedTask);
        }
    }

    public bool Admits(MesosAgentPeer agent)
    {
        var source = IPAddress.Parse(agent.Source);
        var refusal = agent.Principal switch
        {
            _ when !transport.MayConnect(source, Pid.Parse(agent.Pid)) => "give all silos the same --libprocess and --libprocess_networks",
            null when authentication.Slaves => "it is not authenticated; start it with --credential",
            { } principal when credentials.Find(principal) is null => $"principal '{principal}' is no longer in --credentials",
            _ => null,
        };
        if (refusal is not null)
        {
            transport.Warn(source, $"the agent at {agent.Pid} is not served: {refusal}");
        }

        return refusal is null;
    }

    /// <summary>Once is enough for all agents, and each time restarts Marathon.</summary>
    public void RecallAll()
    {
        if (!Interlocked.Exchange(ref _hasRecalled, true))
        {
            var remedy = announcement.Renew() ? "A new node in ZooKeeper calls them back" : "Restart them before they time out";
            LogRecall(remedy);
        }
    }

    private async ValueTask Forward(Sender sender, string name, ReadOnlyMemory<byte> body)
    {
        var registers = name == SlaveMessages.RegisterSlave.Name || name == SlaveMessages.ReregisterSlave.Name;
        var principal = registers ? await peers.PeerOf(sender).PrincipalOf(sender.Pid.ToString()) ?? peers.Connections.Find(sender) : null;
        var peer = new MesosAgentPeer(sender.Pid.ToString(), sender.Source.ToString(), master.Info.Pid, principal);
        if (registers && !Admits(peer))
        {
            return;
        }

        var refusal = registers && !authorization.AllowsAll(AclAction.RegisterAgents, principal)
            ? $"--acls does not allow {AclAction.RegisterAgents} to {principal ?? "an agent without a credential"}"
            : await grains.GetGrain<IMesosAgentGrain>(sender.Pid.Endpoint.ToString()).Receive(peer, name, body.ToArray());
        if (refusal is not null)
        {
            throw new MessageException(refusal);
        }
    }

    [LoggerMessage(6221, LogLevel.Warning, "The stored tasks of agents that run Mesos 0.19 or 0.20 are missing. {Remedy}")]
    private partial void LogRecall(string remedy);
}
