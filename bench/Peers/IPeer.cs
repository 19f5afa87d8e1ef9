namespace MesosOrleans.Bench.Peers;

internal enum PeerKind
{
    Mesos,
    Nomad,
}

/// <summary>
/// A cluster of one master and one agent, with room for 40 commands at once. Each method returns when its work has succeeded, and throws
/// <see cref="BenchException"/> if it fails. The cluster ends with the namespaces of its <see cref="PeerTurn"/>.
/// </summary>
internal interface IPeer
{
    /// <summary>Returns when the agent can take tasks.</summary>
    Task Start();

    Task ListAgents();

    /// <summary>Runs <c>sh -c true</c> as a task.</summary>
    Task RunCommand();

    /// <summary>Runs that many such tasks as one job.</summary>
    Task RunJob(int count);
}
