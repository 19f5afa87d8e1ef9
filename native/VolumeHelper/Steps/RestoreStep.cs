using System.Text.Json;
using MesosOrleans.FileTrees;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Fills new volumes from a snapshot. It takes no lock, so a repository that is read-only or locked serves too.</summary>
internal sealed class RestoreStep(StepContext step)
{
    private readonly ResticClient _restic = new(step);
    private readonly StepOrder _order = step.Order;
    private bool? _makesHoles;

    /// <summary>restic does that from version 0.15 on.</summary>
    private bool MakesHoles => _makesHoles ??= _restic.Ask(["restore", "--help"]).Text.Contains("--sparse", StringComparison.Ordinal);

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

        if (_order.DoubtsIndex) new RepositoryRepair(step, _restic).RebuildIndex();

        var extras = tags.ExtrasFile is { } file ? ReadExtras(id, file) : [];
        foreach (var (volume, index) in step.Volumes.Zip(indices))
        {
            Fill(volume, id, tags, index, extras.ElementAtOrDefault(index) ?? new());
        }

        step.Flush();
        return new() { Snapshots = [described] };
    }

    /// <summary>restic takes either inclusions or exclusions.</summary>
    private static IEnumerable<string> Filters(SnapshotTags tags, string saved, List<SparseFile> streamed)
    {
        if (streamed is []) return [$"--include={ResticRules.PatternOf(saved)}"];

        var others = Enumerable.Range(0, tags.VolumeCount).Select(index => tags.DirectoryOf(index)!).Where(other => other != saved);
        return others.Concat(streamed.Select(file => $"{saved}/{file.Path}")).Select(path => $"--exclude={ResticRules.PatternOf(path)}");
    }

    private VolumeExtras[] ReadExtras(string id, string file)
    {
        List<string> lines = [];
        var options = new ChildOptions { OnOutput = lines.Add, IsHopeless = new ReadWatch().IsHopeless };
        _restic.Run(["dump", "--no-lock", id, file], options).OrThrow();
        return JsonSerializer.Deserialize(string.Concat(lines), ExtrasJson.Default.VolumeExtrasArray)!;
    }

    private void Fill(string volume, string id, SnapshotTags tags, int index, VolumeExtras extras)
    {
        var staging = Staging.Create(volume);
        var saved = tags.DirectoryOf(index)!;
        var streamed = MakesHoles ? [] : extras.LargeHoles;
        string[] arguments = ["restore", "--no-lock", "--verify", "--target", staging, .. Filters(tags, saved, streamed), id];
        var options = new ChildOptions { OnOutput = step.Agent.ReportPercent, IsHopeless = new ReadWatch().IsHopeless };
        _restic.Run(MakesHoles ? [.. arguments, "--sparse"] : arguments, options).OrThrow();

        // restic leaves out a directory that is empty.
        var restored = staging + saved;
        if (IsDirectory(restored))
        {
            streamed.ForEach(file => Stream(file, id, saved, restored));
            extras.Apply(restored, streamed);

            // The user that wrote an older snapshot has a number of the machine, which means somebody else in the namespace.
            if (StepContext.IsInTeamNamespace && !tags.HasTeamOwners) OwnerTransfer.Give(restored, user: 0, group: 0);

            Lift(restored, volume);
        }
        else if (tags.VolumeAt(index).Bytes > 0)
        {
            throw new StepException($"backup {id} has no files at {saved}");
        }

        TreeEraser.Delete(staging);
    }

    private void Stream(SparseFile file, string id, string saved, string restored)
    {
        var pipe = Pipe.Create();
        var options = new ChildOptions { Output = pipe.WriteDescriptor, IsHopeless = new ReadWatch().IsHopeless };
        var restic = _restic.Start(["dump", "--no-lock", id, $"{saved}/{file.Path}"], options);
        using (var content = pipe.OpenReader())
        {
            file.Create(restored, content);
        }

        ResticClient.Finish(restic, []).OrThrow();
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
