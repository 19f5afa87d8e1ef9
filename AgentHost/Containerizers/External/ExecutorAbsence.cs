namespace MesosOrleans.AgentHost.Containerizers.External;

/// <summary>
/// Detects a <c>mesos-executor</c> that never started. It leaves no marker, and many containerizers then report status 0, as one does
/// that ran the command itself. The protocol does not tell the two apart, so the operator's flag or the sandbox's stderr must.
/// </summary>
internal static class ExecutorAbsence
{
    /// <summary>The containerizer's later calls append to the same stderr.</summary>
    public const int ErrorBytesMax = 16 * 1024;

    // What shells and container runtimes print when exec fails.
    private static readonly string[] ExecErrors =
        ["not found", "no such file or directory", "permission denied", "exec format error", "cannot execute"];

    /// <summary>Returns why the container's status says nothing about its command, or null if it does.</summary>
    public static string? Detect(string executorPath, bool isExpected, string? errors) =>
        Array.FindLast((errors ?? "").Split('\n'), line => IsExecError(line, executorPath)) is { } error
            ? $"mesos-executor could not be started: {error.Trim()}"
            : isExpected ? "mesos-executor did not report the task's end" : null;

    private static bool IsExecError(string line, string path) => line.LastIndexOf(path, StringComparison.Ordinal) is >= 0 and var at
        && ExecErrors.Any(error => line.AsSpan(at + path.Length).TrimStart("\"'`: ").StartsWith(error, StringComparison.OrdinalIgnoreCase));
}
