namespace MesosOrleans.Services;

/// <summary>Keeps one principal's roles from costing the others their subscription or their offers.</summary>
internal static class RoleSharing
{
    /// <summary>Each agent is offered to every active role in turn, so many roles that fit nowhere would delay the others.</summary>
    public const int MaxActive = 16;

    public static readonly TimeSpan RotationPeriod = TimeSpan.FromSeconds(5);

    /// <summary>Leaves room for the rest of the framework's 64 KiB of text.</summary>
    private const int MaxText = 60 << 10, MaxLength = 2 << 10;

    /// <summary>The roles with which the framework can subscribe. Only those stored by an earlier release can be too long.</summary>
    public static HashSet<string> Fitting(IEnumerable<string> roles)
    {
        var (all, text) = (roles.Where(role => role.Length <= MaxLength).ToHashSet(), 0);
        return all.Sum(role => role.Length) <= MaxText
            ? all
            : [.. all.Order(StringComparer.Ordinal).OrderBy(role => role.Length).TakeWhile(role => (text += role.Length) <= MaxText)];
    }

    /// <summary>The roles that get offers now. Those of a principal with too many take turns.</summary>
    public static HashSet<string> Active(HashSet<string> wanted, Func<string, string> principalOf, DateTimeOffset now) =>
        wanted.Count <= MaxActive ? wanted :
        [
            .. wanted.Order(StringComparer.Ordinal).GroupBy(principalOf, (_, roles) => roles.Chunk(MaxActive).ToArray())
                .SelectMany(batches => batches[now.UtcTicks / RotationPeriod.Ticks % batches.Length]),
        ];
}
