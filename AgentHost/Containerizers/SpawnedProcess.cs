using MesosOrleans.AgentHost.Teams;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>Sends a process through its team's spawner.</summary>
/// <param name="Spawner">The team's.</param>
/// <param name="Container">What the process runs, if anything.</param>
/// <param name="Joins">It enters that container, which runs already.</param>
internal sealed record SpawnRoute(TeamSpawner Spawner, ContainerId? Container, bool Joins = false);

/// <summary>A process that the agent has started, itself or through a spawner.</summary>
/// <param name="Pid">Its ID.</param>
/// <param name="Ended">
/// Null for the agent's own child. Otherwise it gives the status as waitpid(2) has it, or null if the spawner was killed.
/// </param>
internal readonly record struct SpawnedProcess(int Pid, Task<int?>? Ended = null)
{
    /// <summary>Returns 0, or the error number if the program was not started.</summary>
    public static int Start(
        SpawnRoute? route, string program, IReadOnlyList<string> argv, IReadOnlyList<string> environment, scoped SpawnOptions options,
        out SpawnedProcess process)
    {
        if (route is not null) return route.Spawner.Start(route, [program, .. argv], environment, options, out process);

        var errno = ProcessSpawner.Start(program, argv, environment, options, out var pid);
        process = new(pid);
        return errno;
    }
}
