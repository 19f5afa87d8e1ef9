namespace MesosOrleans.Services;

/// <summary>Keeps an exception in the rules of one service or job from ending the scheduler of all.</summary>
internal static class RuleFailure
{
    public static readonly TimeSpan RetryPause = TimeSpan.FromMinutes(1);

    /// <summary>Returns the reason to show, or null if the rule did not throw.</summary>
    public static string? Catch(Action rule)
    {
        try
        {
            rule();
            return null;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return $"The scheduler cannot work with this definition ({e.GetType().Name}: {e.Message}). Change or remove it.";
        }
    }
}
