using System.Text.Json;
using MesosOrleans.FileTrees;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Fills new volumes from a snapshot. It takes no lock, so a repository that is read-only or locked serves too.</summary>
internal sealed class RestoreStep(StepContext step)
{
    private readonly ResticClient _restic = new(step);
    private readonly StepOrder _order = step.Order;

    private string[] SparseOption =>
        field ??= _restic.Ask(["restore", "--help"]).Text.Contains("--sparse", StringComparison.Ordinal) ? ["--sparse"] : [];

    public StepResult Run()
    {
        var snapshot = new SnapshotList(step, _restic).Find(_order.SnapshotId!)
            ?? throw new StepException($"the repository has no backup '{_order.SnapshotId}' of {_order.Name}");
        var id = snapshot.ShortId;
        if (snapshot.Hostname != _order.Name) throw new StepException($"backup {id} is of {snapshot.Hostname}: name that with --from");

        var tags = new SnapshotTags(snapshot);
        var described = tags.Describe(step.ClusterId);
        if (described.IsDraft) throw new StepException($"snapshot {id} is a draft that was taken from the running copy, and no backup");

        var (indices, error) = tags.Match(_order.Paths);
        if (indices is null) throw new StepException($"backup {id} {error}");

        var extras = tags.ExtrasFile is { } file ? ReadExtras(id, file) : [];
        foreach (var (volume, index) in step.Volumes.Zip(indices))
        {
            Fill(volume, id, tags.DirectoryOf(index)!, tags.VolumeAt(index), extras.ElementAtOrDefault(index));
        }

        step.Flush();
        return new() { Snapshots = [described] };
    }

    private VolumeExtras[] ReadExtras(string id, string file)
    {
        List<string> lines = [];
        var options = new ChildOptions { OnOutput = lines.Add, IsHopeless = ResticOutput.IsMissingFile };
        _restic.Run(["dump", "--no-lock", id, file], options).OrThrow();
        return JsonSerializer.Deserialize(string.Concat(lines), ExtrasJson.Default.VolumeExtrasArray)!;
    }

    private void Fill(string volume, string id, string savedDirectory, SnapshotVolume saved, VolumeExtras? extras)
    {
        var staging = Staging.Create(volume);
        string[] arguments = ["restore", "--no-lock", "--verify", .. SparseOption, "--target", staging];
        var options = new ChildOptions { OnOutput = step.Agent.ReportPercent, IsHopeless = ResticOutput.IsMissingFile };
        _restic.Run([.. arguments, "--include", ResticRules.PatternOf(savedDirectory), id], options).OrThrow();

        // restic leaves out a directory that is empty.
        var restored = staging + savedDirectory;
        if (IsDirectory(restored))
        {
            extras?.Apply(restored);
            Lift(restored, volume);
        }
        else if (saved.Bytes > 0)
        {
            throw new StepException($"backup {id} has no files at {savedDirectory}");
        }

        TreeEraser.Delete(staging);
    }

    /// <summary>A shared volume has its users' files in a directory, and a service's own volume at its top.</summary>
    private void Lift(string restored, string volume)
    {
        var all = (UnixFileMode)0xFFF;
        if (_order.SourceTop == _order.Top)
        {
            Staging.Lift(restored, volume, all);
        }
        else if (_order.Top is { } top)
        {
            Staging.Lift(restored, $"{volume}/{top}", all);
        }
        else if (IsDirectory($"{restored}/{_order.SourceTop}"))
        {
            Staging.Lift($"{restored}/{_order.SourceTop}", volume, UnixFileMode.None);
        }
    }

    private static bool IsDirectory(string path) => FileStatusStore.Of(path)?.Kind == FileKind.Directory;
}
