using System.Text.RegularExpressions;
using MesosOrleans.Protocol;

namespace MesosOrleans.Frameworks;

/// <summary>Rules for framework IDs that a scheduler makes up, as Spark's cluster mode does for each job.</summary>
internal static partial class ChosenIds
{
    public const int MaxTombstones = 100_000;

    /// <summary>The ID becomes a directory's name on the agents.</summary>
    private const int MaxLength = 255;

    /// <summary>Masters make the other IDs. An unknown one of those has ended, or is yet to be given to somebody else.</summary>
    public static bool IsChosen(FrameworkId id) => !OfMaster().IsMatch(id.Value);

    public static string? Validate(FrameworkId id) =>
        id.Value is "" or "." or ".." || id.Value.Any(c => c is '/' or '\\' || char.IsControl(c) || char.IsWhiteSpace(c))
        || Uri.EscapeDataString(id.Value).Length > MaxLength
            ? $"The framework ID is not valid: choose a name of up to {MaxLength} characters, without slashes, blanks or control characters"
            : null;

    /// <summary>After a restore or a takeover, an unknown ID may be a former master's. The leader lists all that it has given.</summary>
    public static string? ValidateMissing(FrameworkId id, string leaderId) => IsChosen(id) ? Validate(id)
        : id.Value.StartsWith($"{leaderId}-", StringComparison.Ordinal) ? SubscribeAnswer.Removed
        : null;

    /// <summary>The oldest tombstones go a hundredth at a time, so that few removals have to sort them.</summary>
    public static IEnumerable<string> Expired(IReadOnlyDictionary<string, DateTimeOffset> tombstones) =>
        tombstones.OrderBy(one => one.Value).Take(tombstones.Count - (MaxTombstones * 99 / 100)).Select(one => one.Key);

    // A master's ID, as ours and Mesos 0.x write it or as the UUID of Mesos 1.x, and a counter.
    [GeneratedRegex(@"\A([0-9]{8}-[0-9]{6}(-[0-9]+){3}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12})-[0-9]{4,}\z")]
    private static partial Regex OfMaster();
}
