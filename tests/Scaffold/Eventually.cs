using System.Diagnostics;

namespace MesosOrleans.Tests.Support;

/// <summary>
/// Looks at a state of the outside world (a process, a page) until it is as expected: the only place in the tests that polls.
/// What can be awaited is awaited instead.
/// </summary>
public static class Eventually
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan MinPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    /// <summary>Ends when the condition holds; fails, saying what was expected, after three minutes.</summary>
    public static Task Holds(string expected, Func<bool> condition) => Holds(expected, () => Task.FromResult(condition()));

    /// <inheritdoc cref="Holds(string, Func{bool})"/>
    public static async Task Holds(string expected, Func<Task<bool>> condition)
    {
        var begin = Stopwatch.GetTimestamp();
        while (true)
        {
            var checkBegin = Stopwatch.GetTimestamp();
            if (await condition())
            {
                return;
            }

            var waited = Stopwatch.GetElapsedTime(begin);
            if (waited > Limit)
            {
                throw new TimeoutException($"expected within {Limit}: {expected}");
            }

            await Task.Delay(PauseAfter(Stopwatch.GetElapsedTime(checkBegin), waited));
        }
    }

    /// <summary>
    /// A check that starts a program would occupy a processor for the whole wait, so a costly check earns a longer pause.
    /// The pause grows only with the wait, so that a short wait still ends promptly.
    /// </summary>
    private static TimeSpan PauseAfter(TimeSpan check, TimeSpan waited)
    {
        var ticks = Math.Min(check.Ticks * 3, waited.Ticks / 4);
        return TimeSpan.FromTicks(Math.Clamp(ticks, MinPause.Ticks, MaxPause.Ticks));
    }
}
