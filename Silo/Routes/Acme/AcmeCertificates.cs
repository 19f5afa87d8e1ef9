using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Security;
using MesosOrleans.Services;
using MesosOrleans.Silo.Security;

namespace MesosOrleans.Silo.Routes.Acme;

/// <summary>Gets certificates from the authority of <c>--acme_directory</c>, and keeps them and the account's key as secrets.</summary>
internal sealed class AcmeCertificates(FlagValues flags, SecretStore store, SecretWriter writer, TimeProvider time)
{
    public const string NoDirectory = "'acme' needs --acme_directory on every silo";

    private const int MaxAnswerBytes = 1 << 20;

    /// <summary>No role's name begins with a dash, so no task or user can reach this secret.</summary>
    private static readonly StoredSecret AccountSecret = new("-cluster", "acme-account", 0, "", []);

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(30), OrderTimeout = TimeSpan.FromMinutes(3);

    /// <summary>Returns the account's thumbprint.</summary>
    public async Task<string> PrepareAccount()
    {
        using var key = await AccountKey();
        return key.Thumbprint;
    }

    public async Task Order(AcmeOrder order, string? replacedPem, CancellationToken stop)
    {
        var secret = new StoredSecret(order.Role, AcmeRenewals.SecretOf(order.Host), 0, "", []);

        // An authority issues only a few certificates a week for one host, so none may be ordered in vain.
        if (store.Catalog.ValidateRoom(secret with { Sealed = new byte[8 << 10] }) is { } full) throw new AcmeException(full);

        var replacedId = replacedPem is null ? null : RenewalInfo.IdOf(replacedPem);
        var pem = Encoding.UTF8.GetBytes(await Call((session, cancel) => Fetch(session, order.Host, replacedId, cancel), stop));
        if (pem.Length > SecretCatalog.MaxValueBytes || RouteCertificates.Validate(pem) is not null)
            throw new AcmeException("the authority has sent no usable certificate");

        await writer.Put(secret, pem);
    }

    public Task<RenewalAdvice> ReadAdvice(string pem, CancellationToken stop) =>
        Call((session, cancel) => RenewalInfo.Read(session, pem, cancel), stop);

    private async Task<string> Fetch(AcmeSession session, string host, string? replacedId, CancellationToken cancel)
    {
        using var key = await AccountKey();
        var external = flags.Get(AcmeFlags.BindingId) is { } id ? new ExternalAccount(id, flags.Get(AcmeFlags.BindingKey)!) : null;
        var client = new AcmeClient(session, key, time);
        await client.LogIn(flags.Get(AcmeFlags.Email), external, cancel);
        return await client.Order(host, replacedId, cancel);
    }

    private async Task<T> Call<T>(Func<AcmeSession, CancellationToken, Task<T>> work, CancellationToken stop)
    {
        var directory = flags.Get(AcmeFlags.Directory) ?? throw new AcmeException(NoDirectory);
        using var http = HttpClients.Create(HttpClients.ForOutsideServers(Tls()), CallTimeout);
        http.MaxResponseContentBufferSize = MaxAnswerBytes;
        http.DefaultRequestHeaders.UserAgent.ParseAdd("MesosOrleans");
        using var timeout = new CancellationTokenSource(OrderTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(stop, timeout.Token);
        try
        {
            var session = new AcmeSession(http, time);
            await session.ReadDirectory(directory, either.Token);
            return await work(session, either.Token);
        }
        catch (Exception e) when (e is HttpRequestException or System.Text.Json.JsonException)
        {
            throw new AcmeException($"{directory} cannot be used: {e.GetBaseException().Message}", e);
        }
        catch (OperationCanceledException e) when (!stop.IsCancellationRequested)
        {
            throw new AcmeException($"{directory} has not completed the request in time", e);
        }
    }

    private SslClientAuthenticationOptions? Tls()
    {
        if (flags.Get(AcmeFlags.Authority) is not { } file) return null;

        X509Certificate2Collection authorities = [];
        authorities.ImportFromPemFile(file);
        return TlsSettings.PublicClient(authorities);
    }

    private async Task<AcmeAccountKey> AccountKey()
    {
        var catalog = await store.Refresh();
        if (!catalog.Secrets.ContainsKey(AccountSecret.Key))
            catalog = await writer.Put(AccountSecret, Encoding.UTF8.GetBytes(AcmeAccountKey.CreatePem()), replaces: false);

        var (value, problem) = catalog.Decrypt(catalog.Secrets[AccountSecret.Key]);
        return new(Encoding.UTF8.GetString(value ?? throw new AcmeException($"the account's key cannot be read: {problem}")));
    }
}
