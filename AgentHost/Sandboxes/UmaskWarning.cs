namespace MesosOrleans.AgentHost.Sandboxes;

/// <summary>The directories above sandboxes and volumes follow the agent's umask, and tasks of other users must pass them.</summary>
internal static partial class UmaskWarning
{
    public static void Check(ILogger log)
    {
        const string Field = "Umask:\t";
        var line = File.ReadLines("/proc/self/status").FirstOrDefault(one => one.StartsWith(Field, StringComparison.Ordinal));
        if (line?[Field.Length..] is { } mask && ((UnixFileMode)Convert.ToInt32(mask, 8)).HasFlag(UnixFileMode.OtherExecute))
            LogStrict(log, mask);
    }

    [LoggerMessage(111, LogLevel.Warning, "With umask {Mask}, tasks of other users cannot reach their sandboxes and volumes. "
        + "Start the agent with umask 022, and run 'chmod o+x' on the directories above them")]
    private static partial void LogStrict(ILogger log, string mask);
}
