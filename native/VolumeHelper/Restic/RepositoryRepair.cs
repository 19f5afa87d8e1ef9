using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Mends a repository that has lost data. It fails harmlessly under a lock, or if the repository refuses changes.</summary>
internal sealed class RepositoryRepair(StepContext step, ResticClient restic)
{
    /// <summary>restic leaves a copy of each corrupt file in its directory.</summary>
    private ChildOptions Options => new() { IsHopeless = ResticOutput.IsFailedChange, Directory = step.Scratch.Path };

    /// <summary>Makes the index list exactly the files that are there. It deletes no data, and finds a file that has come back.</summary>
    public void RebuildIndex() => restic.Run(["rebuild-index"], Options);

    /// <summary>
    /// Takes all that is lost out of the index, because restic sends data again only when that does not list it. restic saves the intact
    /// data of a corrupt file before it drops the file.
    /// </summary>
    public void DropLostData()
    {
        RebuildIndex();
        if (!restic.Ask(["repair", "--help"]).Text.Contains("packs", StringComparison.Ordinal)) return;

        // The advice comes after an error for each blob, which may be more than are kept.
        List<string> corrupt = [];
        var options = new ChildOptions { OnError = line => corrupt.AddRange(ResticOutput.PacksToRepair(line)) };
        restic.Run(["check", "--read-data", "--no-lock"], options with { IsHopeless = new ReadWatch().IsHopeless });
        if (corrupt is [_, ..]) restic.Run(["repair", "packs", .. corrupt], Options);
    }
}
