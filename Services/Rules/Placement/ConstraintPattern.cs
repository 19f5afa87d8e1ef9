using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace MesosOrleans.Services;

/// <summary>
/// The pattern of LIKE or UNLIKE. It runs on the backtracking engine, which a timeout can stop at any point. The other engine of .NET is
/// linear in the text but not in counted repetitions, so it takes over only a short pattern without those.
/// </summary>
internal sealed class ConstraintPattern
{
    /// <summary>One timeout may be a pause of the whole process.</summary>
    private const int MaxTimeouts = 3;

    private const int MaxLinearLength = 128;

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(20);
    private static readonly ConditionalWeakTable<string, ConstraintPattern> Known = [];

    private readonly string _text;
    private volatile Regex? _regex;
    private volatile bool _isTooSlow;

    private ConstraintPattern(string text)
    {
        _text = text;
        _regex = Compile(RegexOptions.None);
    }

    public static ConstraintPattern Of(string text) => Known.GetValue(text, static one => new(one));

    /// <summary>Null if the pattern is invalid, so that it fits no agent.</summary>
    /// <exception cref="SlowPatternException">The pattern has been too slow for some value, and is not run again.</exception>
    public bool? Matches(string value)
    {
        for (var timeouts = 0; !_isTooSlow;)
        {
            var regex = _regex;
            try
            {
                return regex?.IsMatch(value);
            }
            catch (RegexMatchTimeoutException)
            {
                if (++timeouts % MaxTimeouts == 0)
                {
                    var mayBeLinear = regex!.Options == RegexOptions.None && _text.Length <= MaxLinearLength && !_text.Contains('{');
                    var linear = mayBeLinear ? Compile(RegexOptions.NonBacktracking) : null;
                    (_regex, _isTooSlow) = (linear ?? regex, linear is null);
                }
            }
        }

        throw new SlowPatternException();
    }

    private Regex? Compile(RegexOptions options)
    {
        try
        {
            return new($@"\A(?:{_text})\z", options, MatchTimeout);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return null;
        }
    }
}

internal sealed class SlowPatternException()
    : Exception("the patterns of its constraints take too long for this cluster's agents: use fewer, and avoid nested repetitions");
