using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using Microsoft.Extensions.Logging.Abstractions;

namespace MesosOrleans.Bench;

/// <summary>The paths of a bench's login and certificates, which it can hand to another process.</summary>
internal sealed record SecurityFiles(string Login, string Certificate, string Key, string Authority)
{
    public static Credential LoginOf(int agent, Credential bench) => new($"agent-{agent}", $"{bench.Secret}-{agent}");

    public Credential LoadCredential() => CredentialsStore.ReadOne(Login, NullLogger.Instance);

    public TlsIdentity LoadTls() => TlsIdentity.Load(Certificate, Key, Authority);
}
