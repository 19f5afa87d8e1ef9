using MesosOrleans.Launcher;

namespace MesosOrleans.Silo.Membership;

/// <summary>
/// Ends the process when Orleans finds that this silo must not go on, above all when it reads that the others declared it dead: they have moved its
/// grains. At once and without an orderly stop, since nothing that it holds may be used any more; the supervisor starts it again. Orleans's own way is a crash with a dump.
/// </summary>
internal sealed partial class FatalEnd(ILogger<FatalEnd> log) : IFatalErrorHandler
{
    private const int ExitCode = 1;

    /// <summary>Orleans's reason begins with these words and goes on with the whole membership table.</summary>
    private const string DeclaredDead = "I have been told I am dead";

    private const string Advice = "The other silos got no answer from this one and have taken over its work. Start it again. "
        + "If this repeats, check its load and network, or raise --silo_probe_timeout on all silos";

    public bool IsUnexpected(Exception exception) => exception is not (OperationCanceledException or ObjectDisposedException);

    public void OnFatalException(object? sender, string? context, Exception? exception)
    {
        var reason = context ?? exception?.Message ?? "no reason was given";
        LogEnd(log, exception, reason);
        var shown = reason.StartsWith(DeclaredDead, StringComparison.Ordinal) ? $"{DeclaredDead}. {Advice}" : reason;
        Console.Error.WriteLine($"mesos silo: this silo stops after a fatal error: {shown}");
        Native.ExitAtOnce(ExitCode);
    }

    [LoggerMessage(106, LogLevel.Critical, "This silo stops after a fatal error: {Reason}")]
    private static partial void LogEnd(ILogger log, Exception? exception, string reason);
}
