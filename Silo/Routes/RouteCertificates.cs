using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MesosOrleans.Security;
using MesosOrleans.Services;
using MesosOrleans.Slaves;

namespace MesosOrleans.Silo.Routes;

/// <summary>Reads the certificates of published routes from the secrets, and remembers them until a secret changes.</summary>
internal sealed class RouteCertificates(ISecretSource secrets)
{
    private readonly Dictionary<(string Role, string Name), CertificateLookup> _known = [];
    private long? _revision;

    public static CertificateLookup Read(SecretCatalog? catalog, string role, string name)
    {
        var secret = catalog?.Find(role, name, isService: true);
        var (value, problem) = secret is null ? new(null, "it is not stored") : catalog!.Decrypt(secret);
        problem ??= Validate(value!);
        return problem is null
            ? new(new($"{role} {name}", secret!.Version, Encoding.UTF8.GetString(value!)))
            : new(new($"{role} {name}"), $"the secret '{name}' cannot be used for TLS: {problem}");
    }

    public static string? Validate(byte[] value)
    {
        try
        {
            var pem = Encoding.UTF8.GetString(value);
            X509Certificate2.CreateFromPem(pem, pem).Dispose();
            new X509Certificate2Collection().ImportFromPem(pem);
            return null;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            return "it must hold the certificate, its chain and its unencrypted key as PEM, as from 'cat fullchain.pem privkey.pem'";
        }
    }

    public CertificateLookup Find(string role, string name) =>
        _known.GetValueOrDefault((role, name)) ?? (_known[(role, name)] = Read(secrets.Catalog, role, name));

    /// <summary>Returns whether a certificate has changed. A failed one is always read again, because its key may have come back.</summary>
    public bool Refresh()
    {
        if (_known.Count == 0 || secrets.Catalog is not { } catalog) return false;
        var hasChanged = false;
        foreach (var (key, former) in _known.Where(one => _revision != catalog.Head.Revision || one.Value.Problem is not null).ToList())
            hasChanged |= former != (_known[key] = Read(catalog, key.Role, key.Name));
        _revision = catalog.Head.Revision;
        return hasChanged;
    }
}
