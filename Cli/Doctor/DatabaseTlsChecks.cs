using MesosOrleans.Connection;
using Npgsql;

namespace MesosOrleans.Cli.Doctor;

/// <summary>Whether a silo can know that it speaks to its own database.</summary>
internal static class DatabaseTlsChecks
{
    public static Finding Refused(string address, string advice) => new("database", Verdict.Bad, $"{address} cannot be verified", advice);

    /// <summary>For a server that has accepted the login. Null if its certificate was checked, or if it is on this machine.</summary>
    public static Finding? FindUnverified(string host, string address, SslMode mode)
    {
        if (mode is SslMode.VerifyFull or SslMode.VerifyCA || PostgresTls.IsLocal(host)) return null;

        return new(
            "database", Verdict.Warning, $"{address} accepts the login, but the SSL mode {mode} checks no certificate",
            "unless you trust that network, give the server a certificate, and use sslmode=verify-full with sslrootcert=FILE");
    }
}
