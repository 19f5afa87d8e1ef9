using System.Collections.Concurrent;
using System.Globalization;
using System.Text;
using MesosOrleans.AgentHost.Checkpoints;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;
using MesosOrleans.Hosting;
using MesosOrleans.Protocol;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// The teams whose tasks this agent has run. It learns them from the tasks' grants, and keeps them in <c>meta/teams</c>, so that what an
/// executor starts after a restart of the agent is walled in too.
/// </summary>
internal sealed class TeamDirectory
{
    private const string Suffix = ".ids", OfCluster = "cluster", OfMachine = "machine";
    private const UnixFileMode Readable = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly ConcurrentDictionary<string, TeamIdentity> _teams = new();
    private readonly Lock _gate = new();
    private readonly string _folder;

    /// <summary>Inside the walls, this leads to the task's sandbox.</summary>
    private readonly string _home;

    public TeamDirectory(string workDirectory)
    {
        _folder = FolderIn(workDirectory);
        _home = Path.Combine(workDirectory, "home");
        foreach (var file in Directory.Exists(_folder) ? Directory.GetFiles(_folder, "*" + Suffix) : [])
        {
            var user = Path.GetFileNameWithoutExtension(file);
            if (File.ReadAllText(file).Split(' ') is [var first, var kind]
                && uint.TryParse(first, CultureInfo.InvariantCulture, out var id))
                _teams[user] = new(user, id, kind == OfCluster);
        }
    }

    public static string FolderIn(string workDirectory) => Path.Combine(new CheckpointLayout(workDirectory).Meta, "teams");

    /// <summary>Writes what the next agent should know. On a full disk, the agent goes on with what it has in memory.</summary>
    public static void Save(string path, string text) =>
        DiskSpace.TryWrite(() => AtomicFile.Write(path, Encoding.UTF8.GetBytes(text), options: AtomicWrite.CreateDirectory));

    public TeamIdentity? Find(string? user) => user is null ? null : _teams.GetValueOrDefault(user);

    /// <summary>The team's user in whose range this ID lies. No account of the machine has such an ID.</summary>
    public string? UserWith(uint id) => _teams.Values.FirstOrDefault(team => Linux.TeamIds.IsInRange(id, team.FirstId))?.User;

    public void Learn(LaunchGrant? grant)
    {
        foreach (var team in grant?.Teams ?? [])
        {
            if (Find(team.User) == team) continue;

            _teams[team.User] = team;
            var text = $"{team.FirstId} {(team.IsOfCluster ? OfCluster : OfMachine)}";
            DiskSpace.TryWrite(() => PrivateFile.Write(PathOf(team.User + Suffix), text));
        }
    }

    /// <summary>Copies of the machine's <c>passwd</c> and <c>group</c> with the team in them. Many programs look their user up.</summary>
    public (string Copy, string Original)[] AccountFilesOf(TeamIdentity team) =>
    [
        Extend("/etc/passwd", team, $"{team.User}:x:{team.FirstId}:{team.FirstId}::{_home}:/bin/sh"),
        Extend("/etc/group", team, $"{team.User}:x:{team.FirstId}:"),
    ];

    private (string Copy, string Original) Extend(string original, TeamIdentity team, string line)
    {
        var copy = PathOf($"{team.User}.{Path.GetFileName(original)}");
        byte[] content = [.. Encoding.UTF8.GetBytes(line + "\n"), .. File.ReadAllBytes(original)];
        lock (_gate)
        {
            if (!File.Exists(copy) || !File.ReadAllBytes(copy).AsSpan().SequenceEqual(content)) AtomicFile.Write(copy, content, Readable);
        }

        return (copy, original);
    }

    private string PathOf(string name) => Path.Combine(Directory.CreateDirectory(_folder).FullName, name);
}
