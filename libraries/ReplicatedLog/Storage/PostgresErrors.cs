using System.Net.Sockets;
using System.Security.Cryptography;
using MesosOrleans.Connection;
using Npgsql;

namespace MesosOrleans.Storage;

/// <summary>Classifies and describes the failures of a <see cref="PostgresDatabase"/>. No description holds a password.</summary>
public static class PostgresErrors
{
    private const string IdleInTransactionTimeout = "25P03";

    // PgBouncer reports nearly everything as a protocol violation, so only the text tells a refusal from an outage.
    private static readonly string[] PoolerRefusals =
        ["authentication failed", "no such ", "does not exist", "unsupported startup", "not allowed", "SSL required", "login rejected"];

    /// <summary>Whether the database or the way to it failed, as opposed to a bug.</summary>
    public static bool IsFailure(Exception failure) =>
        failure is NpgsqlException or SocketException or TimeoutException or IOException or CryptographicException;

    /// <summary>Whether waiting can help: the server is down, starting, overloaded or not yet promoted.</summary>
    public static bool IsTransient(Exception failure) => failure switch
    {
        PostgresException { SqlState: PostgresErrorCodes.ProtocolViolation } answer =>
            !PoolerRefusals.Any(text => answer.MessageText.Contains(text, StringComparison.Ordinal)),
        PostgresException answer => answer.IsTransient || answer.SqlState
            is PostgresErrorCodes.ReadOnlySqlTransaction or IdleInTransactionTimeout,
        NpgsqlException { InnerException: { } inner } => IsTransient(inner),
        FileNotFoundException or DirectoryNotFoundException => false,
        _ => failure is NoPrimaryException or SocketException or TimeoutException or IOException,
    };

    /// <summary>The reason, for an operator.</summary>
    public static string Describe(Exception failure) => failure switch
    {
        PostgresException answer => answer.MessageText,
        NpgsqlException when PostgresTls.Explain(failure) is { } advice => advice,
        NpgsqlException { InnerException: { } inner } => inner.Message,
        _ => failure.Message,
    };
}

/// <summary>No server of a database takes writes at the moment.</summary>
internal sealed class NoPrimaryException(string message) : NpgsqlException(message);
