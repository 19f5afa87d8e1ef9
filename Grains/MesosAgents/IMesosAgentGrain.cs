using MesosOrleans.Libprocess;
using MesosOrleans.Protocol;

namespace MesosOrleans.MesosAgents;

/// <summary>The Mesos agent at one <c>ip:port</c>. The address is the key because a pong or a first registration names no ID.</summary>
[Alias("mesos.IMesosAgentGrain")]
public interface IMesosAgentGrain : IGrainWithStringKey
{
    /// <summary>Returns why the message is dropped, or null.</summary>
    [Alias("Receive")]
    Task<string?> Receive(MesosAgentPeer sender, string name, [Immutable] byte[] body);

    /// <summary>The slave's grain may have lost its session, which the agent would not notice.</summary>
    [Alias("Wake")]
    Task Wake(SlaveInfo info);
}

/// <summary>What the grain needs of its silo, besides <see cref="IPeerLinks"/>.</summary>
internal interface IMesosAgentHost
{
    /// <summary>Checks this silo's flags, credentials and ACLs, and logs a refusal.</summary>
    bool Admits(MesosAgentPeer agent);

    /// <summary>Makes all agents and drivers that use ZooKeeper register again.</summary>
    void RecallAll();
}
