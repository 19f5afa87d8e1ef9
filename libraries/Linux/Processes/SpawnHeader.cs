using System.Runtime.InteropServices;

namespace MesosOrleans.Linux;

/// <summary>
/// Begins an order to a team's spawner. A spawner outlives an upgrade of its agent, so a change here needs a new name for its socket.
/// <para>A byte comes before it, with the child's descriptors and, last, the agent's mount namespace. Words follow it, each ended by a
/// zero: the container, the directory, the program, its arguments and its variables.</para>
/// <para>The spawner answers with two numbers of four bytes: the child's process ID or a negated error number, and later the child's
/// status as waitpid(2) has it.</para>
/// </summary>
[StructLayout(LayoutKind.Sequential)]
internal struct SpawnHeader
{
    /// <summary>The first argument of <c>mesos-launcher</c> that makes it a spawner. The second is the agent's work directory.</summary>
    public const string Mode = "--spawner";

    /// <summary>The answer to an order that joins a container which the spawner does not have.</summary>
    public const int UnknownContainer = 0;

    public int WordBytes;
    public int Arguments;
    public int Variables;

    /// <summary>1 if the child joins the container, and 0 if it is the container's first process.</summary>
    public int Joins;

    /// <summary>Bit N stands for signal N.</summary>
    public long BlockedSignals;
}
