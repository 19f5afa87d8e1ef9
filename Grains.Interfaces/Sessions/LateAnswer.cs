using System.Numerics;
using System.Runtime.CompilerServices;

namespace MesosOrleans.Sessions;

/// <summary>
/// Waits for a call that may be slow, and gives it up only when it is lost. When all agents of a cluster call at once, the last wait for longer than a call is given; if they
/// gave up and called again, the masters would work on calls that nobody waits for, and never catch up. So another call is sent behind it: if that is answered first, it is lost.
/// </summary>
internal static class LateAnswer
{
    /// <summary>The <see cref="ResponseTimeoutAttribute"/> of the methods that are waited for so, and of others that all slaves may call at once.</summary>
    public const string Limit = "00:02:00";

    /// <summary>Two answers that come together may be seen in either order.</summary>
    public static readonly TimeSpan Grace = TimeSpan.FromMilliseconds(500);

    /// <summary>The outcome of the call.</summary>
    /// <param name="call">Under way.</param>
    /// <param name="callBehind">Makes a harmless call that takes the same way: after one, three, seven… times the patience, so that a long queue is not made much longer.</param>
    /// <param name="overdue">Called each time that the patience has passed. False: nobody wants the answer any more.</param>
    /// <param name="patience">How long an answer takes at most while all is well.</param>
    /// <param name="time">Times it.</param>
    /// <exception cref="TimeoutException">It is lost, or not wanted; its outcome is unknown.</exception>
    public static async Task<T> Await<T>(Task<T> call, Func<Task> callBehind, Func<bool> overdue, TimeSpan patience, TimeProvider time)
    {
        Task any = call;
        for (var rounds = 1; ; rounds++)
        {
            await Within(any, patience, time);
            if (any.IsCompleted || !overdue())
            {
                break;
            }

            if (BitOperations.IsPow2(rounds + 1))
            {
                any = Task.WhenAny(any, Seen(callBehind()));
            }
        }

        await Within(call, Grace, time);
        if (call.IsCompleted)
        {
            return await call;
        }

        _ = Seen(call);
        throw new TimeoutException("the call got no answer, so its outcome is unknown");
    }

    /// <summary>Ends with the task or the time, and does not say which.</summary>
    private static ConfiguredTaskAwaitable Within(Task task, TimeSpan span, TimeProvider time) =>
        task.WaitAsync(span, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);

    /// <summary>Its failure tells only that it has ended: the next attempt meets the reason again.</summary>
    private static async Task Seen(Task task) => await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
