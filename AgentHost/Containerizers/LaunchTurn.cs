namespace MesosOrleans.AgentHost.Containerizers;

/// <summary>
/// Launches take turns to spare the processors. A launch can also wait for something that its owner controls, such as a download, so a
/// turn has a time limit, after which the launch goes on without it (invariant 12).
/// </summary>
internal static class LaunchTurn
{
    public static readonly TimeSpan MaxTime = TimeSpan.FromSeconds(2);

    /// <summary>Ends without an exception when the launch has ended or the turn is over.</summary>
    public static async Task Hold(Task launch, TimeProvider time) =>
        await launch.WaitAsync(MaxTime, time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
