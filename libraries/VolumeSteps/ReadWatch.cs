namespace MesosOrleans.VolumeSteps;

/// <summary>
/// Follows the failed reads of one call of restic. restic asks for a file again for many minutes, even if it is gone. A first failure
/// proves nothing, though, because connections break.
/// </summary>
internal sealed class ReadWatch
{
    private const int MaxFailures = 4;

    private readonly Dictionary<string, int> _failures = [];

    /// <summary>Takes each line of the errors, and returns true when one file has failed too often.</summary>
    public bool IsHopeless(string line)
    {
        if (!ResticOutput.IsMissingFile(line) && !ResticOutput.IsCutRead(line)) return false;

        var file = line[..line.IndexOf('>', StringComparison.Ordinal)];
        _failures[file] = _failures.GetValueOrDefault(file) + 1;
        return _failures[file] >= MaxFailures;
    }
}
