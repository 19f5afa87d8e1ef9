using System.Buffers.Text;
using System.Globalization;
using System.Text;

namespace MesosOrleans.VolumeSteps;

/// <summary>
/// The tags of a snapshot, from which a rebuilt cluster reads its record back. One snapshot has all volumes of a copy, so that a restore
/// cannot mix two times. restic splits a tag at a comma, so paths are in Base64.
/// </summary>
internal sealed class SnapshotTags(ResticSnapshot snapshot)
{
    /// <summary>The snapshot's owners are those that a team's containers see.</summary>
    public const string TeamOwners = "team-owners";

    private const string Draft = "draft";
    private const long NanosecondsPerTick = 100;

    /// <summary>The most volumes that a definition can have.</summary>
    private const int MaxVolumes = 128;

    public int VolumeCount => (int)Math.Clamp(Number("volumes") ?? 0, 0, MaxVolumes);

    /// <summary>The file with what restic does not restore. Null in a snapshot of 0.3.0.</summary>
    public string? ExtrasFile => Text("extras");

    public bool HasTeamOwners => snapshot.Tags?.Contains(TeamOwners) == true;

    public static IEnumerable<string> OfDraft(SnapshotLabel label, string cluster) => [Draft, .. Of(label, cluster)];

    public static IEnumerable<string> OfBackup(
        SnapshotLabel label, string cluster, string[] directories, SnapshotVolume[] volumes, string extrasFile)
    {
        List<string> tags = [.. Of(label, cluster), $"volumes:{volumes.Length}", $"extras:{Encode(extrasFile)}"];
        foreach (var (index, volume) in volumes.Index())
        {
            tags.AddRange($"volume{index}:{Encode(directories[index])}", $"path{index}:{Encode(volume.Path!)}");
            tags.Add($"bytes{index}:{volume.Bytes}");
            if (volume.Born is { } born) tags.Add($"born{index}:{(born - DateTimeOffset.UnixEpoch).Ticks * NanosecondsPerTick}");
        }

        return tags;
    }

    /// <summary>Where the volume lay on its machine, which is its path in the snapshot.</summary>
    public string? DirectoryOf(int index) => Text($"volume{index}");

    public Snapshot Describe(string ownCluster)
    {
        // The directory of a volume has the ID of its copy's instance, unless it is a whole disk.
        var instance = Path.GetFileName(DirectoryOf(0))?.Split('#') is [var id, _] ? id : "";
        return new(snapshot.ShortId, snapshot.Time)
        {
            Label = new(Value("series") ?? instance, Number("seq") ?? 0, Value("operation") ?? ""),
            OtherCluster = Value("cluster") is { } cluster && cluster != ownCluster ? cluster : null,
            IsDraft = snapshot.Tags?.Contains(Draft) == true,
            Volumes = [.. Enumerable.Range(0, VolumeCount).Select(VolumeAt)],
        };
    }

    /// <summary>Returns the snapshot's volume for each container path, or why the snapshot does not suit them.</summary>
    public (int[]? Indices, string? Error) Match(string[] paths)
    {
        if (VolumeCount != paths.Length) return (null, $"has {VolumeCount} volumes, and this service has {paths.Length}");

        var saved = Enumerable.Range(0, VolumeCount).Select(index => VolumeAt(index).Path).ToList();
        if (paths.Length == 1 || saved.Contains(null)) return ([.. Enumerable.Range(0, paths.Length)], null);

        int[] indices = [.. paths.Select(path => saved.IndexOf(path))];
        return indices.Contains(-1)
            ? (null, $"has the volumes {string.Join(", ", saved)}, and this service has {string.Join(", ", paths)}")
            : (indices, null);
    }

    public SnapshotVolume VolumeAt(int index)
    {
        long? born = Number($"born{index}") is > 0 and var nanoseconds ? nanoseconds / NanosecondsPerTick : null;
        return new(Text($"path{index}"), Number($"bytes{index}"), born is { } ticks ? DateTimeOffset.UnixEpoch.AddTicks(ticks) : null);
    }

    private static string[] Of(SnapshotLabel label, string cluster) =>
        [$"cluster:{cluster}", $"series:{label.Series}", $"seq:{label.Sequence}", $"operation:{label.Operation}"];

    private static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));

    private string? Value(string name) =>
        snapshot.Tags?.FirstOrDefault(tag => tag.StartsWith($"{name}:", StringComparison.Ordinal))?[(name.Length + 1)..];

    private long? Number(string name) =>
        long.TryParse(Value(name), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private string? Text(string name) =>
        Value(name) is { } value && Base64.IsValid(value) ? Encoding.UTF8.GetString(Convert.FromBase64String(value)) : null;
}
