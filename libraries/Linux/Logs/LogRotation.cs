namespace MesosOrleans.Launcher;

/// <summary>A log rotates at <paramref name="Bytes"/>, and <paramref name="Files"/> rotated files are kept.</summary>
internal readonly record struct LogLimit(long Bytes, int Files)
{
    public static LogLimit None => new(long.MaxValue, 0);
}

/// <summary>The limits of a task's two logs, as the agent passes them to the process that writes the logs.</summary>
internal sealed record LogRotation(LogLimit Stdout, LogLimit Stderr)
{
    public const string Variable = "MESOS_LOG_ROTATION";

    /// <summary>Returns null unless the text has the form of <see cref="ToString"/>.</summary>
    public static LogRotation? Parse(string? text) =>
        text?.Split(',') is [var stdout, var stderr] && ParseLimit(stdout) is { } first && ParseLimit(stderr) is { } second
            ? new(first, second)
            : null;

    public override string ToString() => Stdout.Bytes + ":" + Stdout.Files + "," + Stderr.Bytes + ":" + Stderr.Files;

    private static LogLimit? ParseLimit(string text) =>
        text.Split(':') is [var size, var count] && long.TryParse(size, out var bytes) && bytes > 0 && int.TryParse(count, out var files)
            ? new(bytes, files)
            : null;
}
