using System.Collections.Immutable;
using MesosOrleans.Connection;
using MesosOrleans.Hosting;
using Microsoft.Extensions.Logging;

namespace MesosOrleans.Flags;

/// <summary>The flags of TLS, of silos, agents and commands: files in PEM, as <c>deploy/certificates.sh</c> makes them.</summary>
public static class TlsFlags
{
    /// <summary>The certificate.</summary>
    public static readonly Flag<string?> Certificate = Flag.Optional("tls_cert", FlagKinds.Path,
        "This program's TLS certificate, in PEM. Needs --tls_key and --tls_ca.").AsPath();

    /// <summary>Its key.</summary>
    public static readonly Flag<string?> Key = Flag.Optional("tls_key", FlagKinds.Path, "Private key of --tls_cert, in PEM.").AsPath();

    /// <summary>Whom this program believes.</summary>
    public static readonly Flag<string?> Authority = Flag.Optional("tls_ca", FlagKinds.Path,
        "The cluster's CA certificates, in PEM. Enables HTTPS, and mutual TLS between silos, agents and schedulers.").AsPath();

    /// <summary>All of them.</summary>
    public static ImmutableArray<Flag> All { get; } = [Certificate, Key, Authority];

    /// <summary>What the files say; null without <c>--tls_ca</c>.</summary>
    /// <param name="values">Of a set that has the flags.</param>
    /// <exception cref="TlsException">A file cannot be used.</exception>
    public static TlsIdentity? IdentityOf(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        return values.Get(Authority) is { } authority ? TlsIdentity.Load(values.Get(Certificate), values.Get(Key), authority) : null;
    }

    /// <summary>Warns if others can read the key.</summary>
    public static void CheckKey(FlagValues values, ILogger log)
    {
        ArgumentNullException.ThrowIfNull(values);
        if (values.Get(Key) is { } key)
        {
            SecretFileStore.Check(key, log);
        }
    }

    /// <summary>The rule of silos and agents, who are known to others: answers null, or a sentence for the user.</summary>
    public static string? AllOrNone(FlagValues values)
    {
        ArgumentNullException.ThrowIfNull(values);
        var given = new[] { Certificate, Key, Authority }.Count(flag => values.Get(flag) is not null);
        return given is 0 or 3 ? null : "--tls_cert, --tls_key and --tls_ca belong together: give all of them, or none";
    }
}
