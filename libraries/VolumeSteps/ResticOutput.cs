using System.Globalization;
using System.Text.RegularExpressions;

namespace MesosOrleans.VolumeSteps;

/// <summary>
/// Reads what restic prints. Version 0.14 exits with 1 for every failure but an incomplete backup, and its JSON errors have no text, so
/// only its words tell the causes apart.
/// </summary>
internal static partial class ResticOutput
{
    /// <summary>restic's exit code for a snapshot that lacks some files.</summary>
    public const int Incomplete = 3;

    private const int MaxCauseLines = 3;

    public static string? SavedId(string line) => Saved.Match(line) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>Also reads the progress of rsync.</summary>
    public static int? Percent(string line) =>
        Progress.Match(line) is { Success: true } match ? int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture) : null;

    /// <summary>restic repeats a URL that it cannot parse, with its password.</summary>
    public static string HideLogin(string line) => Login.Replace(line, "://***@");

    /// <summary>The words for whoever holds the lock that is in the way, or null if the line is about no lock.</summary>
    public static string? LockHolder(string line) => Locked.Match(line) is { Success: true } match ? match.Groups[1].Value : null;

    /// <summary>
    /// Whether the line says that a backup lacks a file which still exists. One that was deleted during the backup would be missing from a
    /// slightly later backup too, and a busy program deletes files all the time.
    /// </summary>
    public static bool IsUnreadFile(string line) =>
        line.StartsWith("error", StringComparison.Ordinal) && !line.EndsWith("no such file or directory", StringComparison.Ordinal);

    /// <summary>restic would ask again for minutes, although an append-only repository never agrees.</summary>
    public static bool IsRefusedDeletion(string line) => RefusedDeletion.IsMatch(line);

    public static bool IsFailedChange(string line) =>
        line.StartsWith("Remove(", StringComparison.Ordinal) || line.StartsWith("Save(", StringComparison.Ordinal);

    /// <summary>Whether the line only announces another attempt, which may have succeeded.</summary>
    public static bool IsRetry(string line) => Retry.IsMatch(line);

    /// <summary>With <c>--json</c>, restic 0.18 wraps its last error in an object.</summary>
    public static string[] Unwrap(string line) =>
        line.StartsWith('{') && StepJson.Read<ResticError>(line)?.Message is { } message ? message.Split('\n') : [line];

    /// <summary>The files that the check of restic 0.17 or later advises to repair, if the line has that advice.</summary>
    public static string[] PacksToRepair(string line) => line.Split(' ') is ["restic", "repair", "packs", .. var ids] ? ids : [];

    public static bool IsMissingFile(string line) => MissingFile.IsMatch(line);

    /// <summary>A file has ended early. It may be truncated, or only its connection has broken.</summary>
    public static bool IsCutRead(string line) => CutRead.IsMatch(line);

    /// <summary>Whether the repository's data is missing or wrong. Any other failure of a read says nothing about it.</summary>
    public static bool IsLoss(string line) => IsMissingFile(line) || Loss.IsMatch(line);

    public static bool IsMissingRepository(string line) =>
        line.Contains("Is there a repository at", StringComparison.Ordinal) || IsMissingBucket(line);

    /// <summary>restic 0.18 would ask again for a quarter of an hour.</summary>
    public static bool IsMissingBucket(string line) => line.Contains("bucket does not exist", StringComparison.Ordinal);

    public static bool IsWrongPassword(string line) => line.Contains("wrong password", StringComparison.Ordinal);

    /// <summary>
    /// The lines of a failure that name its cause. restic's first complaint is the specific one, and its retries repeat it.
    /// </summary>
    public static string CauseOf(IEnumerable<string> errors)
    {
        var lines = errors.Select(line => Retry.Replace(line, ": ").Trim()).Where(line => line != "").Distinct();
        return string.Join("; ", lines.Take(MaxCauseLines));
    }

    [GeneratedRegex("^snapshot ([0-9a-f]{8})[0-9a-f]* saved$")]
    private static partial Regex Saved { get; }

    [GeneratedRegex(@"\s(100|[0-9]{1,2})(\.[0-9]+)?%\s")]
    private static partial Regex Progress { get; }

    [GeneratedRegex("://.*@")]
    private static partial Regex Login { get; }

    [GeneratedRegex(@"already locked (?:exclusively )?by (PID [0-9]+ on \S+)")]
    private static partial Regex Locked { get; }

    [GeneratedRegex(@"^Remove\(<snapshot/.*(\b40[35]\b|[Aa]ccess ?[Dd]enied|Forbidden|not permitted|WORM)")]
    private static partial Regex RefusedDeletion { get; }

    [GeneratedRegex(@"Load\(<(data|index)/\w+>.*(no such file|does not exist|\b404\b|[Nn]ot [Ff]ound|too short|\b416\b)")]
    private static partial Regex MissingFile { get; }

    [GeneratedRegex(@"Load\(<(data|index)/\w+>.*\bEOF\b")]
    private static partial Regex CutRead { get; }

    [GeneratedRegex("ciphertext verification failed|not found in (repository|index)|invalid hash|does not match|invalid data returned"
        + "|^pack [0-9a-f]+: (does not exist|unexpected file size)|could not be found|wrong length returned")]
    private static partial Regex Loss { get; }

    [GeneratedRegex(@" returned error, retrying after \S+ ")]
    private static partial Regex Retry { get; }
}
