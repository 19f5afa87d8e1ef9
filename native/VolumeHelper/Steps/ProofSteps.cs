using MesosOrleans.Linux;
using MesosOrleans.VolumeSteps;

namespace MesosOrleans.VolumeHelpers;

/// <summary>Proves that a snapshot can be restored.</summary>
internal sealed class ProofSteps(StepContext step)
{
    private const int MaxDamageLines = 32, MaxLineLength = 200;

    private readonly ResticClient _restic = new(step);
    private readonly string _id = step.Order.SnapshotId!;

    /// <summary>
    /// Checks that the repository has all that its snapshots refer to. restic does not say which snapshot needs what is missing, so the new
    /// one is then read whole.
    /// </summary>
    public StepResult Check()
    {
        var damage = FindDamage();
        var result = damage is [] && !step.Order.ReadsBack ? new() : Verify();
        return result with { Damage = damage, Scratch = step.Scratch.Path };
    }

    /// <summary>Reads and decrypts all data of the snapshot, and keeps none of it.</summary>
    public StepResult Verify()
    {
        var options = new ChildOptions { Output = SpawnOptions.NullDevice, IsHopeless = ResticOutput.IsMissingFile };
        var outcome = _restic.PastLocks(() => _restic.Run(["dump", _id, "/"], options));
        if (outcome.IsSuccess) return new() { IsRead = true };
        if (!outcome.Errors.Any(ResticOutput.IsLoss) && Exists()) throw new StepException(outcome.Cause);

        Repair();
        return new() { Loss = outcome.Cause };
    }

    /// <summary>
    /// Takes what is lost out of the index, because restic sends data again only when that does not list it. restic saves the intact data
    /// of a corrupt file before it drops the file. All this fails harmlessly under a lock, or if the repository is append-only.
    /// </summary>
    private void Repair()
    {
        // restic leaves a copy of each corrupt file in its directory.
        var options = new ChildOptions { IsHopeless = ResticOutput.IsFailedRemoval, Directory = step.Scratch.Path };
        _restic.Run(["rebuild-index"], options);
        if (!_restic.Ask(["repair", "--help"]).Text.Contains("packs", StringComparison.Ordinal)) return;

        // The advice comes after an error for each blob, which may be more than are kept.
        string[] corrupt = [];
        _restic.Run(["check", "--read-data", "--no-lock"], new() { OnError = Note });
        if (corrupt is [_, ..]) _restic.Run(["repair", "packs", .. corrupt], options);

        void Note(string line) => corrupt = [.. corrupt, .. ResticOutput.PacksToRepair(line)];
    }

    private bool Exists() => new SnapshotList(step, _restic).Find(_id) is not null;

    /// <summary>
    /// The check takes no lock, because it would need an exclusive one. Another restic's prune can therefore fail it once.
    /// </summary>
    private string[] FindDamage()
    {
        var outcome = RunCheck();
        if (outcome.IsSuccess) return [];

        _restic.PastLocks(() => new SnapshotList(step, _restic).Ask()).OrThrow();
        outcome = RunCheck();
        if (outcome.IsSuccess) return [];

        var lines = outcome.Errors.Where(ResticOutput.IsLoss).Select(line => ResticOutput.CauseOf([line]));
        string[] losses = [.. lines.Select(line => line[..Math.Min(line.Length, MaxLineLength)]).Distinct().Order().Take(MaxDamageLines)];
        return losses is [] ? throw new StepException(outcome.Cause) : losses;
    }

    private ResticOutcome RunCheck() =>
        _restic.Run(["check", "--no-lock", "--with-cache", "--quiet"], new() { IsHopeless = ResticOutput.IsMissingFile });
}
