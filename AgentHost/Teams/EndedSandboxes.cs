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
    private const int MaxListed = 2048;

    /// <summary>Only the machine's root can write this namespace.</summary>
    private static readonly RawName Attribute = RawName.Of("trusted.mesos.team");

    private static readonly TimeSpan UrgentSurveyInterval = TimeSpan.FromSeconds(5), SurveyInterval = TimeSpan.FromHours(1);

    /// <summary>By team, and then by path.</summary>
    private readonly Dictionary<string, Dictionary<string, DiskExcess>> _listed = [];

    private readonly Dictionary<string, long> _unlisted = [];
    private long? _surveyedAt;

    /// <summary>Returns the bytes in the container's sandbox.</summary>
    public long Add(TeamContainer container, DiskState disk)
    {
        var bytes = TeamDiskMeter.Measure(container.Sandbox, disk.BytesPerFile);
        var asked = Math.Min(bytes, container.AllowedBytes);
        try
        {
            using var sandbox = DirectoryHandle.Open(container.Sandbox);
            sandbox.TrySetAttribute(RawName.Of("."), Attribute, Encoding.UTF8.GetBytes($"{container.Mark.Cgroup} {bytes} {asked}"));
        }
        catch (IOException)
        {
            // The sandbox is gone, or the disk is full. This agent still counts what is there.
        }

        Keep(new(container.Mark.Cgroup, Container: null, container.Sandbox, bytes) { Asked = asked });
        return bytes;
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
