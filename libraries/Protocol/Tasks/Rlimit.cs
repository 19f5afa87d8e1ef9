using System.Collections.Immutable;
using System.Globalization;

namespace MesosOrleans.Protocol;

/// <summary>A checked limit of setrlimit(2), named as in prlimit and <c>docker run --ulimit</c>.</summary>
internal sealed record Rlimit(string Name, ulong Soft, ulong Hard)
{
    public const ulong Unlimited = ulong.MaxValue;

    // In the order of the kernel's numbers.
    private static readonly ImmutableArray<string> Names =
    [
        "cpu", "fsize", "data", "stack", "core", "rss", "nproc", "nofile", "memlock", "as", "locks", "sigpending", "msgqueue", "nice",
        "rtprio", "rttime",
    ];

    public int Number => Names.IndexOf(Name);

    /// <summary>Null if <see cref="Of"/> can read the list.</summary>
    public static string? Validate(ImmutableArray<ProcessLimit> limits) => limits.Select(limit =>
        limit.Type is not { } type || !Enum.IsDefined(type) ? "rlimit_info has an entry without a known type"
        : limit.Soft.HasValue != limit.Hard.HasValue ? $"rlimit_info for {NameOf(type)} needs both soft and hard, or neither for no limit"
        : limit.Soft > limit.Hard ? $"rlimit_info for {NameOf(type)} has a soft limit above the hard one"
        : limits.Count(other => other.Type == type) > 1 ? $"rlimit_info has {NameOf(type)} twice"
        : null).FirstOrDefault(refusal => refusal is not null);

    public static ImmutableArray<Rlimit> Of(ContainerInfo? container) => container is null
        ? []
        : [.. container.RlimitInfo.Select(one => new Rlimit(NameOf(one.Type!.Value), one.Soft ?? Unlimited, one.Hard ?? Unlimited))];

    /// <summary>Reads <c>NAME=SOFT[:HARD]</c>.</summary>
    public static Rlimit Parse(string text)
    {
        if (text.Split('=') is not [var name, var rest] || rest.Split(':') is not { Length: <= 2 } values)
            throw new FormatException("expected NAME=SOFT[:HARD], for example nofile=1024:4096");
        var limit = new Rlimit(ParseName(name), ParseValue(values[0]), ParseValue(values[^1]));
        return limit.Soft <= limit.Hard ? limit : throw new FormatException("the soft limit is above the hard one");
    }

    /// <summary>Reads <c>--max_task_rlimits</c>.</summary>
    public static ImmutableDictionary<string, ulong> ParseCeilings(string text) =>
        text.Split([',', ';'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Aggregate(
            ImmutableDictionary<string, ulong>.Empty,
            (all, pair) => pair.Split(':', StringSplitOptions.TrimEntries) is [var name, var value] && !all.ContainsKey(name)
                ? all.Add(ParseName(name), ParseValue(value))
                : throw new FormatException($"'{pair}' is malformed or repeats a name: expected NAME:LIMIT, for example nofile:65536"));

    /// <summary>Null if no limit is above its ceiling.</summary>
    /// <param name="limits">What the task asks for.</param>
    /// <param name="ceilings">The operator's ceilings, which bind every user.</param>
    /// <param name="inherited">The ceiling of the other limits, by number. Null for root, who could raise them anyway.</param>
    public static string? CheckCeilings(
        ImmutableArray<Rlimit> limits, ImmutableDictionary<string, ulong> ceilings, Func<int, ulong>? inherited)
    {
        foreach (var limit in limits)
        {
            var ceiling = ceilings.TryGetValue(limit.Name, out var set) ? set : inherited?.Invoke(limit.Number) ?? Unlimited;
            if (limit.Hard > ceiling)
            {
                return $"the rlimit {limit.Name}={Format(limit.Hard)} is above this agent's ceiling of {Format(ceiling)}: "
                    + "ask for less, or raise the agent's --max_task_rlimits";
            }
        }

        return null;
    }

    public static string Format(ulong value) => value == Unlimited ? "unlimited" : value.ToString(CultureInfo.InvariantCulture);

    private static string NameOf(ProcessLimitType type) => type.ToString().ToLowerInvariant();

    private static string ParseName(string name) =>
        Names.Contains(name) ? name : throw new FormatException($"'{name}' is not an rlimit: expected one of {string.Join(", ", Names)}");

    private static ulong ParseValue(string text) =>
        text is "-1" or "unlimited" ? Unlimited
        : ulong.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var value) ? value
        : throw new FormatException($"'{text}' is not a limit: expected a whole number or unlimited");
}
