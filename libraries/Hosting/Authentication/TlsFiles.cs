using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using MesosOrleans.Authentication;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace MesosOrleans.Connection;

internal sealed record TlsMaterial(X509Certificate2? Own, X509Certificate2Collection Authorities)
{
    /// <summary>The certificates that follow <see cref="Own"/> in its file. Without any, its issuers come from the CA's file.</summary>
    public X509Certificate2[] Chain { get; init; } = [];

    public SslStreamCertificateContext Context =>
        field ??= Chain is [] ? TlsSettings.Context(Own!, Authorities) : TlsSettings.ContextWithChain(Own!, Chain);
}

/// <summary>
/// Reloads a certificate, its key and the CA as one set, so a pair that is half replaced never comes into force. It compares contents,
/// because renewal tools swap links and keep timestamps.
/// </summary>
internal sealed partial class TlsFiles
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Func<(string Authorities, string? Certificate, string? Key)> _read;
    private readonly string _authorityName, _ownName;
    private readonly Lock _gate = new();
    private (string Authorities, string? Certificate, string? Key) _texts;
    private TlsMaterial _material;
    private long _polledAt = TimeProvider.System.GetTimestamp();
    private string? _problem;

    public TlsFiles(string? certificate, string? key, string authority)
    {
        (_authorityName, _ownName) = (authority, $"{certificate} with its key {key}");
        _read = () => (Use(_authorityName, () => ReadText(authority, _texts.Authorities)),
            certificate is null ? null : Use(_ownName, () => ReadText(certificate, _texts.Certificate)),
            certificate is null || key is null ? null : Use(_ownName, () => ReadText(key, _texts.Key)));
        _material = Parse(_texts = _read());
    }

    /// <summary>Trusts a CA that is not in a file.</summary>
    public TlsFiles(string authorityPem)
    {
        (_authorityName, _ownName, _read) = ("that was given", "", () => (authorityPem, null, null));
        _material = Parse(_texts = _read());
    }

    public string AuthorityPath => _authorityName;

    public ILogger Log { get; set; } = NullLogger.Instance;

    public TlsMaterial Current => TimeProvider.System.GetElapsedTime(_polledAt) < PollInterval ? _material : Reload();

    public TlsMaterial Reload()
    {
        lock (_gate)
        {
            _polledAt = TimeProvider.System.GetTimestamp();
            try
            {
                if (_read() is var texts && texts != _texts)
                {
                    // Open connections may still use the old certificates, so the collector frees them.
                    (_material, _texts) = (Parse(texts), texts);
                    LogReloaded(Log, _material.Own?.NotAfter.ToUniversalTime());
                }

                _problem = null;
            }
            catch (TlsException e)
            {
                if (_problem != e.Message) LogKept(Log, _problem = e.Message);
            }

            return _material;
        }
    }

    /// <summary>A pipe has no length, and a second read of it would block.</summary>
    private static string ReadText(string path, string? known) =>
        known is not null && new FileInfo(path) is { Exists: true, Length: 0 } ? known : File.ReadAllText(path);

    private static T Use<T>(string name, Func<T> read)
    {
        try
        {
            return read();
        }
        catch (Exception e) when (e is CryptographicException or IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new TlsException($"the certificate file {name} cannot be used: {e.Message}", e);
        }
    }

    private TlsMaterial Parse((string Authorities, string? Certificate, string? Key) texts)
    {
        var authorities = Use(_authorityName, () =>
            Certificates.Parse(texts.Authorities) is { Count: > 0 } all ? all : throw new IOException("there is no certificate in it"));
        var own = texts.Certificate is { } pem ? Use(_ownName, () => X509Certificate2.CreateFromPem(pem, texts.Key ?? pem)) : null;
        var inFile = Use(_ownName, () => Certificates.Parse(texts.Certificate ?? ""));
        return new(own, authorities) { Chain = [.. inFile.Skip(1)] };
    }

    [LoggerMessage(7301, LogLevel.Information, "Reloaded the TLS files; the certificate is valid until {Expires:u}")]
    private static partial void LogReloaded(ILogger log, DateTime? expires);

    [LoggerMessage(7302, LogLevel.Warning, "The previous TLS files stay in force, because {Reason}")]
    private static partial void LogKept(ILogger log, string reason);
}
