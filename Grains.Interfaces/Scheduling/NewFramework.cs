using MesosOrleans.Authentication;
using MesosOrleans.Frameworks;
using MesosOrleans.Protocol;

namespace MesosOrleans.Scheduling;

/// <summary>How a framework without an ID comes by one.</summary>
internal static class NewFramework
{
    /// <summary>The registrar is on another silo by then, if that can be.</summary>
    private static readonly TimeSpan FailoverMax = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>So long the answer to a first subscription is waited for. It needs a quorum of the log, which an ID does not.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    /// <summary>Asks the registrar, again while it fails: it may just be moving from a lost silo to another one.</summary>
    /// <param name="ask">The registrar.</param>
    /// <param name="waits">For as long as it takes; else for no more than a failover takes, and then the last failure is thrown.</param>
    /// <param name="time">Of the pauses.</param>
    /// <param name="cancel">Ends the waiting.</param>
    /// <exception cref="NotAuthenticatedException">At once, as the next one.</exception>
    /// <exception cref="NotAuthorizedException">The principal has as many frameworks as one may.</exception>
    public static async Task<FrameworkId> Draw(Func<Task<FrameworkId>> ask, bool waits, TimeProvider time, CancellationToken cancel)
    {
        // From the first failure on: a call that is lost with a silo fails only when it has timed out.
        long? begin = null;
        while (true)
        {
            try
            {
                return await ask();
            }
            catch (Exception e) when (e is not (NotAuthenticatedException or NotAuthorizedException) && (waits || time.GetElapsedTime(begin ??= time.GetTimestamp()) < FailoverMax))
            {
                await Task.Delay(Pause, time, cancel);
            }
        }
    }

    /// <summary>Makes sure of an ID that was given out before it was written. Null: the scheduler that subscribes with it goes on. Else that one is to end, and another to subscribe with this ID, which is on record.</summary>
    /// <param name="early">The ID.</param>
    /// <param name="answer">To the first subscription with it: null, or why it is refused.</param>
    /// <param name="confirm">Asks the registrar, which answers the same ID if that is on record, else a new one. What it throws is passed on.</param>
    /// <param name="time">Of the waiting.</param>
    /// <param name="cancel">Ends the waiting.</param>
    public static async Task<FrameworkId?> Replacement(FrameworkId early, Task<string?> answer, Func<Task<FrameworkId>> confirm, TimeProvider time, CancellationToken cancel)
    {
        Task waiting = answer.WaitAsync(Patience, time, cancel);
        await waiting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (answer.IsCompleted && await answer != SubscribeAnswer.Removed)
        {
            return null;
        }

        var recorded = await confirm().WaitAsync(cancel);
        return recorded != early || (answer.IsCompleted && await answer == SubscribeAnswer.Removed) ? recorded : null;
    }
}
