using MesosOrleans.Terminal;

namespace MesosOrleans.Cli;

/// <summary>The command cannot do what it was asked for; the message is for the user.</summary>
internal sealed class CliException(string message, int exitCode = ExitCodes.Failed) : Exception(message)
{
    public int ExitCode { get; } = exitCode;

    /// <summary>The masters are recovering, so the same request may succeed later.</summary>
    public bool IsTransient { get; init; }

    /// <summary>The silo answered 404.</summary>
    public bool IsNotFound { get; init; }
}
