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
        var result = damage is [] && !step.Order.ReadsBack ? new() : Read();
        return result with { Damage = damage, Scratch = step.Scratch.Path };
    }

    public StepResult Verify()
    {
        if (step.Order.DoubtsIndex) new RepositoryRepair(step, _restic).RebuildIndex();

        return Read();
    }

    /// <summary>Reads and decrypts all data of the snapshot, and keeps none of it.</summary>
    private StepResult Read()
    {
        var options = new ChildOptions { Output = SpawnOptions.NullDevice, IsHopeless = new ReadWatch().IsHopeless };
        var outcome = _restic.PastLocks(() => _restic.Run(["dump", _id, "/"], options));
        if (outcome.IsSuccess) return new() { IsRead = true };

        // The check compares the files' sizes, and so tells a truncated file from a broken connection.
        var isLoss = outcome.Errors.Any(ResticOutput.IsLoss) || !Exists()
            || (outcome.Errors.Any(ResticOutput.IsCutRead) && FindDamage() is [_, ..]);
        return isLoss ? new() { Loss = outcome.Cause } : throw new StepException(outcome.Cause);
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
        _restic.Run(["check", "--no-lock", "--with-cache", "--quiet"], new() { IsHopeless = new ReadWatch().IsHopeless });
}
