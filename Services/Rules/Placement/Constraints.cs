using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using MesosOrleans.Values;

namespace MesosOrleans.Services;

internal sealed record AgentPlace(string Host, Attributes Attributes)
{
    /// <summary>
    /// Agents have no fault domains, so <c>@region</c> and <c>@zone</c> name the attributes <c>region</c> and <c>zone</c>.
    /// </summary>
    public string? ValueOf(string field) => field switch
    {
        "hostname" or "@hostname" => Host,
        "@region" or "@zone" => Attributes.Find(field[1..])?.ValueText,
        _ => Attributes.Find(field)?.ValueText,
    };
}

/// <summary>Marathon's placement constraints.</summary>
internal static class Constraints
{
    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(100);
    private static readonly ConditionalWeakTable<string, StrongBox<Regex?>> Patterns = [];

    /// <summary>The peers are the agents of the copies that are already placed, one entry for each copy.</summary>
    public static bool Fits(PlacementConstraint constraint, AgentPlace agent, IEnumerable<AgentPlace> peers)
    {
        if (agent.ValueOf(constraint.Field) is not { } value)
        {
            return constraint.Operator == ConstraintOperator.Unlike;
        }

        var taken = peers.Select(peer => peer.ValueOf(constraint.Field)).OfType<string>();
        return constraint.Operator switch
        {
            ConstraintOperator.Unique => !taken.Contains(value),
            ConstraintOperator.Cluster when string.IsNullOrEmpty(constraint.Value) => taken.FirstOrDefault(value) == value,
            ConstraintOperator.Cluster or ConstraintOperator.Is =>
                value == constraint.Value || (ScalarText.TryParse(constraint.Value, out var milli) && value == ScalarText.Format(milli)),
            ConstraintOperator.Like => Matches(constraint.Value ?? "", value) == true,
            ConstraintOperator.Unlike => Matches(constraint.Value ?? "", value) == false,
            ConstraintOperator.MaxPer => taken.Count(other => other == value) < Number(constraint),
            _ => IsSmallestGroup(value, taken.CountBy(other => other).ToDictionary(), Number(constraint)),
        };
    }

    private static bool IsSmallestGroup(string value, Dictionary<string, int> groups, int expected) =>
        !groups.TryGetValue(value, out var size) || (groups.Count >= expected && size == groups.Values.Min());

    private static int Number(PlacementConstraint constraint) =>
        int.TryParse(constraint.Value, CultureInfo.InvariantCulture, out var number) ? number : 0;

    /// <summary>Null if the pattern is invalid or too slow. Such a pattern fits no agent, and must not hold up other services.</summary>
    private static bool? Matches(string pattern, string value)
    {
        try
        {
            return Patterns.GetValue(pattern, text => new(Compile(text, RegexOptions.NonBacktracking) ?? Compile(text, RegexOptions.None)))
                .Value?.IsMatch(value);
        }
        catch (RegexMatchTimeoutException)
        {
            return null;
        }
    }

    private static Regex? Compile(string pattern, RegexOptions options)
    {
        try
        {
            return new($@"\A(?:{pattern})\z", options, options == RegexOptions.None ? MatchTimeout : Regex.InfiniteMatchTimeout);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}
