using System.Data.Common;
using System.Net;
using System.Security.Authentication;

namespace MesosOrleans.Connection;

/// <summary>
/// The default for TLS to PostgreSQL. Npgsql's own checks no certificate and falls back to plain text, so whoever sits on the path gets
/// the password, and with it control of the cluster.
/// </summary>
internal static class PostgresTls
{
    private const string Mode = "SSL Mode", ModeAlias = "SslMode";

    private const string OptOut =
        "on a network that you trust, add sslmode=disable to the URI or 'SSL Mode=Disable' to the connection string";

    /// <summary>Makes a connection to another machine verify the certificate and the name, unless it names a mode of its own.</summary>
    /// <param name="connection">A connection string of Npgsql.</param>
    /// <param name="host">The one host to which it will connect, without a port.</param>
    public static string WithDefaultMode(string connection, string host)
    {
        var settings = new DbConnectionStringBuilder { ConnectionString = connection };
        if (IsLocal(host) || settings.ContainsKey(Mode) || settings.ContainsKey(ModeAlias)) return connection;

        settings[Mode] = "VerifyFull";
        return settings.ConnectionString;
    }

    /// <summary>Whether the host is a Unix socket or on loopback. No name is resolved, because DNS could then turn the check off.</summary>
    public static bool IsLocal(string host)
    {
        if (host is ['/' or '@', ..] || host.Equals("localhost", StringComparison.OrdinalIgnoreCase)) return true;

        return IPAddress.TryParse(host, out var address) && IPAddress.IsLoopback(address);
    }

    /// <summary>What an operator must do about a failure of Npgsql. Null if TLS is not its cause.</summary>
    public static string? Explain(Exception failure)
    {
        // Only the text tells this refusal from others.
        if (failure.Message.StartsWith("SSL connection requested", StringComparison.Ordinal))
        {
            return $"the server offers no TLS; turn it on there or, {OptOut}";
        }

        return failure.InnerException is AuthenticationException handshake
            ? $"TLS has failed ({handshake.GetBaseException().Message.TrimEnd('.')}); the server's certificate must be valid for this host "
                + $"name, and a private CA must be named with sslrootcert=FILE or 'Root Certificate=FILE'; or, {OptOut}"
            : null;
    }
}
