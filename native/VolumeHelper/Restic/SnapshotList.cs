using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Reads the snapshots of a copy from its repository.</summary>
internal sealed class SnapshotList(StepContext step, ResticClient restic)
{
    public ResticOutcome Ask(params string[] options) => restic.Ask(["snapshots", "--json", "--host", step.Order.Name, .. options]);

    /// <summary>Returns the newest, oldest first.</summary>
    /// <exception cref="StepException">The repository is not the one that has had the copy's backups.</exception>
    public Snapshot[] Describe(ResticSnapshot[] listed)
    {
        var known = step.Order.KnownIds;
        if (known is [_, ..] && !listed.Any(one => known.Contains(one.ShortId)))
        {
            throw new StepException($"the repository has none of the backups of {step.Order.Name}, so it is another one than before. "
                + $"Check that its storage is mounted, or start anew with 'mesos volumes backup {step.Order.Name} --new_repository'");
        }

        var all = listed.Select(one => new SnapshotTags(one)).Select(tags => (Tags: tags, Snapshot: tags.Describe(step.ClusterId)));
        var newest = all.OrderBy(one => (one.Snapshot.Label.Sequence, one.Snapshot.Time)).TakeLast(Snapshot.MaxListed).ToList();

        // A snapshot of 0.3.0 has no sizes. Asking restic is slow, so only the newest is measured, and only until a later one exists.
        if (newest is [.., var (tags, last)] && Array.Exists(last.Volumes, volume => volume.Bytes is null))
        {
            newest[^1] = (tags, last with { Volumes = [.. last.Volumes.Select((one, at) => Measure(last.Id, tags.DirectoryOf(at), one))] });
        }

        return [.. newest.Select(one => one.Snapshot)];
    }

    /// <summary>Returns null if the repository has no such snapshot.</summary>
    public ResticSnapshot? Find(string id) =>
        restic.Ask(["snapshots", "--json", "--no-lock", id]).Read<ResticSnapshot[]>().FirstOrDefault();

    private SnapshotVolume Measure(string id, string? directory, SnapshotVolume volume)
    {
        if (directory is null) return volume;

        long bytes = 0;
        var options =
            new ChildOptions { OnOutput = line => bytes += StepJson.Read<ResticNode>(line) is { Type: "file" } file ? file.Size : 0 };
        var listing = restic.Run(["ls", "--no-lock", "--json", "--recursive", id, directory], options);
        return listing.IsSuccess ? volume with { Bytes = bytes } : volume;
    }
}
