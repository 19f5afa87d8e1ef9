using System.Collections.Concurrent;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Volumes;
using MesosOrleans.Protocol;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Knows how far the teams' volumes on the agent's own disk are beyond their sizes, also while no task runs on them. On a disk that is
/// nearly full, only the helpers of backups and moves start on such a volume.
/// </summary>
internal sealed class TeamVolumes(TeamDiskSettings settings, TeamDiskMeter meter, DiskReserve reserve) : IContainerAttachment
{
    private readonly VolumeLayout _layout = new(settings.WorkDirectory);
    private readonly string _file = Path.Combine(TeamDirectory.FolderIn(settings.WorkDirectory), "volumes");
    private readonly ConcurrentDictionary<string, (string Team, long Size, long Excess)> _volumes = new();

    /// <summary>The teams whose tasks must write no more.</summary>
    public IReadOnlyList<string> Stopped { get; set; } = [];

    public bool IsEmpty => _volumes.IsEmpty;

    /// <summary>The directory of the volume that is furthest above its size.</summary>
    public string? Fullest => _volumes.OrderByDescending(one => one.Value.Excess).Select(one => one.Key).FirstOrDefault();

    public bool Concerns(ContainerSpec spec) =>
        spec is { Team: not null, Setup: null or { Helper: null } } && WritableIn(spec.Resources).Any();

    public Task<ContainerSpec> Attach(ContainerSpec spec, CancellationToken cancel)
    {
        foreach (var volume in WritableIn(spec.Resources))
        {
            var (team, size, excess) = _volumes.GetValueOrDefault(_layout.DirectoryOf(volume));
            if (Stopped.Contains(team) && size + excess > TeamDiskMeter.BytesOf(Resources.Of(volume)) && excess > 0)
            {
                throw new ContainerizerException(
                    $"its volume holds {(size + excess) >> 20} MB, which is above its size, and the agent's disk is nearly full: "
                    + "move the volume, or have an operator free space");
            }
        }

        reserve.Keep(meter.Describe(Sandboxes.DiskUsageStore.Used(settings.WorkDirectory)));
        return Task.FromResult(spec);
    }

    public Task Detach(ContainerId container) => Task.CompletedTask;

    public async Task Recover(IReadOnlySet<ContainerId> known, CancellationToken cancel)
    {
        foreach (var line in File.Exists(_file) ? await File.ReadAllLinesAsync(_file, cancel) : [])
        {
            if (line.Split(' ', 3) is [var team, var text, var directory] && long.TryParse(text, out var size))
                _volumes.TryAdd(directory, (team, size, 0));
        }
    }

    /// <summary>Returns the directories of the container's volumes.</summary>
    public List<string> Note(TeamContainer container)
    {
        List<string> directories = [];
        foreach (var volume in WritableIn(container.Resources))
        {
            var directory = _layout.DirectoryOf(volume);
            var size = TeamDiskMeter.BytesOf(Resources.Of(volume));
            var known = _volumes.GetValueOrDefault(directory);
            _volumes[directory] = (container.Mark.Cgroup, size, known.Excess);
            if (_volumes[directory] != known) Save();
            directories.Add(directory);
        }

        return directories;
    }

    public Dictionary<string, DiskExcess> Measure(DiskState disk)
    {
        Dictionary<string, DiskExcess> found = [];
        foreach (var (directory, (team, size, _)) in _volumes)
        {
            var excess = disk.IsGettingFull ? Math.Max(0, TeamDiskMeter.Measure(directory, disk.BytesPerFile) - size) : 0;
            _volumes[directory] = (team, size, excess);
            if (!Directory.Exists(directory) && _volumes.TryRemove(directory, out _)) Save();
            if (excess > 0) found[directory] = new(team, Container: null, Sandbox: null, excess);
        }

        return found;
    }

    private void Save()
    {
        var text = string.Concat(_volumes.Select(one => $"{one.Value.Team} {one.Value.Size} {one.Key}\n"));
        TeamDirectory.Save(_file, text);
    }

    private static IEnumerable<Resource> WritableIn(Resources resources) =>
        resources.Volumes.List.Where(one => one.Disk is { Source: null, Volume.Mode: not VolumeMode.Ro });
}
