using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Linux;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>Keeps the abstract sockets of the machine's network apart, by starting each team's processes through its own spawner.</summary>
internal sealed partial class TeamSpawners(string workDirectory, TaskLauncherClient launcher, ILogger<TeamSpawners> log) : IDisposable
{
    private readonly ConcurrentDictionary<uint, TeamSpawner> _spawners = new();
    private readonly string _folder = Path.Combine(TeamDirectory.FolderIn(workDirectory), "spawners");
    private int _hasWarned;

    /// <summary>Returns null for a process that is no team's, and where the kernel has no such wall.</summary>
    public SpawnRoute? RouteOf(uint? firstId, ContainerId? container, bool joins = false)
    {
        if (firstId is not { } id || !Environment.IsPrivilegedProcess) return null;
        if (Landlock.CanScopeSockets) return new(_spawners.GetOrAdd(id, Open), container, joins);

        if (Interlocked.Exchange(ref _hasWarned, 1) == 0) LogNoScope(log);
        return null;
    }

    public void Dispose()
    {
        foreach (var spawner in _spawners.Values) spawner.Dispose();
    }

    private TeamSpawner Open(uint firstId) => new(_folder, $"{firstId}.sock", [.. launcher.Program, SpawnHeader.Mode, workDirectory]);

    [LoggerMessage(7864, LogLevel.Warning, "Teams can reach each other's abstract Unix sockets, because this kernel lacks Landlock 6")]
    private static partial void LogNoScope(ILogger log);
}
