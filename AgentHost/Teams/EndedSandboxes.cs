using System.Text;
using MesosOrleans.AgentHost.Sandboxes;
using MesosOrleans.FileTrees;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Knows what the teams' ended sandboxes hold. Each has an attribute with its team and size, which the next agent reads. Only each team's
/// largest are kept in memory, with the sum of its others. Not safe for several threads.
/// </summary>
internal sealed class EndedSandboxes(TeamDiskSettings settings, TimeProvider time)
{
    public const int LargeBytes = 1 << 20;

    private const int MaxListed = 2048;

    /// <summary>Only the machine's root can write this namespace.</summary>
    private static readonly RawName Attribute = RawName.Of("trusted.mesos.team");

    private static readonly TimeSpan UrgentSurveyInterval = TimeSpan.FromSeconds(5), SurveyInterval = TimeSpan.FromHours(1);

    /// <summary>By team, and then by path.</summary>
    private readonly Dictionary<string, Dictionary<string, DiskExcess>> _listed = [];

    private readonly Dictionary<string, long> _unlisted = [];
    private long? _surveyedAt;

    private static ReadOnlySpan<byte> DeletedNote => "\nmesos: this sandbox's files were deleted, because the agent's disk was full\n"u8;

    /// <summary>Returns the bytes in the container's sandbox.</summary>
    public long Add(TeamContainer container, DiskState disk) =>
        Record(container.Mark.Cgroup, container.Sandbox, container.AllowedBytes, disk);

    /// <summary>Call this before a container is killed for the disk, because the agent may stop before it sees the end.</summary>
    public static void Announce(TeamContainer container, long bytes) =>
        WriteAttribute(container.Sandbox, container.Mark.Cgroup, bytes, Math.Min(bytes, container.AllowedBytes));

    /// <summary>Deletes all of a large sandbox but its logs, which tell its owner why. Returns false if that frees too little.</summary>
    public bool TryLeaveLogs(string sandbox, DiskState disk)
    {
        var former = _listed.Values.Select(own => own.GetValueOrDefault(sandbox)).OfType<DiskExcess>().FirstOrDefault();
        if (former is not { Bytes: >= LargeBytes }) return false;

        try
        {
            DeleteAllButLogs(sandbox, maxLogBytes: (ulong)former.Bytes / 4);
            using var errors = OutputFileStore.Append(Path.Combine(sandbox, SandboxPath.ErrorsName));
            if (errors is not null) RandomAccess.Write(errors, DeletedNote, RandomAccess.GetLength(errors));
        }
        catch (IOException)
        {
            return false;
        }

        return Record(former.Team, sandbox, former.Asked, disk) <= former.Bytes / 2;
    }

    /// <param name="disk">Says how exact the answer must be.</param>
    /// <param name="inUse">A nested container can get the sandbox's name of a former one.</param>
    public IEnumerable<DiskExcess> Read(DiskState disk, HashSet<string> inUse)
    {
        var interval = disk.Free < disk.Headroom ? UrgentSurveyInterval : SurveyInterval;
        if (_surveyedAt is not { } at || (_unlisted.Count > 0 && time.GetElapsedTime(at) >= interval)) Survey();

        foreach (var own in _listed.Values)
        {
            foreach (var gone in own.Keys.Where(path => inUse.Contains(path) || !Directory.Exists(path)).ToList()) own.Remove(gone);
        }

        var sums = _unlisted.Select(team => new DiskExcess(team.Key, Container: null, Sandbox: null, team.Value) { IsUnlisted = true });
        return [.. _listed.Values.SelectMany(own => own.Values), .. sums];
    }

    private static DiskExcess? ReadAttribute(string sandbox)
    {
        var value = ExtendedAttributes.Of(RawName.Of(sandbox)).Find(one => one.Name == Attribute).Value ?? [];
        if (Encoding.UTF8.GetString(value).Split(' ') is not [var team, var size, var allowed]) return null;

        return long.TryParse(size, out var bytes) && long.TryParse(allowed, out var asked)
            ? new(team, Container: null, sandbox, bytes) { Asked = asked }
            : null;
    }

    private static void WriteAttribute(string path, string team, long bytes, long asked)
    {
        try
        {
            using var sandbox = DirectoryHandle.Open(path);
            sandbox.TrySetAttribute(RawName.Of("."), Attribute, Encoding.UTF8.GetBytes($"{team} {bytes} {asked}"));
        }
        catch (IOException)
        {
            // The sandbox is gone, or the disk is full. This agent still counts what is there.
        }
    }

    private static void DeleteAllButLogs(string sandbox, ulong maxLogBytes)
    {
        using var top = DirectoryHandle.Open(sandbox);
        foreach (var name in top.List().Where(name => !Stays(name) && !top.TryUnlink(name)))
        {
            // The attempt to remove a mount point throws, so nothing in a mount is deleted.
            using var directory = top.OpenDirectory(name);
            if (directory is null || top.TryRemoveDirectory(name)) continue;

            TreeEraser.Empty(directory);
            top.TryRemoveDirectory(name);
        }

        bool Stays(RawName name) => TeamDiskMeter.IsLog(name.Bytes) && top.StatusOf(name)?.AllocatedBytes <= maxLogBytes;
    }

    private long Record(string team, string path, long allowed, DiskState disk)
    {
        var bytes = TeamDiskMeter.Measure(path, disk.BytesPerFile);
        var asked = Math.Min(bytes, allowed);
        WriteAttribute(path, team, bytes, asked);
        Keep(new(team, Container: null, path, bytes) { Asked = asked });
        return bytes;
    }

    private void Survey()
    {
        // A listed sandbox that is pushed out before the survey meets it would count twice.
        if (_unlisted.Count > 0) _listed.Clear();
        _unlisted.Clear();
        var hasTeams = Directory.Exists(TeamDirectory.FolderIn(settings.WorkDirectory));
        foreach (var (path, _) in hasTeams ? SandboxStore.Survey(settings.WorkDirectory, unreadable: (_, _) => { }) : [])
        {
            if (ReadAttribute(path) is { } found) Keep(found);
        }

        _surveyedAt = time.GetTimestamp();
    }

    private void Keep(DiskExcess sandbox)
    {
        if (!_listed.TryGetValue(sandbox.Team, out var own)) _listed[sandbox.Team] = own = [];

        own[sandbox.Sandbox!] = sandbox;
        if (own.Count < 2 * MaxListed) return;

        foreach (var small in own.Values.OrderByDescending(one => one.Bytes).Skip(MaxListed).ToList())
        {
            own.Remove(small.Sandbox!);
            _unlisted[sandbox.Team] = _unlisted.GetValueOrDefault(sandbox.Team) + small.Bytes;
        }
    }
}
