using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using static MesosOrleans.Silo.Routes.Acme.AcmeSession;

namespace MesosOrleans.Silo.Routes.Acme;

/// <summary>Orders one certificate by the HTTP-01 challenge (RFC 8555). The routers answer it without being told of the order.</summary>
internal sealed class AcmeClient(AcmeSession session, AcmeAccountKey key, TimeProvider time)
{
    private const int MaxFailedChecks = 3;

    /// <summary>The upper bound keeps an order that is nearly done from running out of time in one long wait.</summary>
    private static readonly TimeSpan MinPollInterval = TimeSpan.FromSeconds(1), MaxPollInterval = TimeSpan.FromMinutes(1);

    /// <summary>An authority need not check a challenge more often (section 8.2).</summary>
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromSeconds(5);

    private Uri? _account;

    /// <summary>Finds or creates the key's account. Call it before <see cref="Order"/>.</summary>
    public async Task LogIn(string? email, ExternalAccount? external, CancellationToken cancel)
    {
        var url = session.UrlOf("newAccount");
        var account = new JsonObject { ["termsOfServiceAgreed"] = true };
        if (email is not null) account["contact"] = new JsonArray($"mailto:{email}");
        if (external is not null)
        {
            // Many authorities accept a binding only once.
            _account = (await TryPost(url, new() { ["onlyReturnExisting"] = true }, cancel))?.Location;
            account["externalAccountBinding"] = key.Bind(external, url);
        }

        try
        {
            _account ??= (await Post(url, account, cancel)).Location ?? throw new AcmeException("the authority has not named the account");
        }
        catch (AcmeException e) when (e.RetryAfter is null && (session.NeedsExternalAccount || e.Type == "externalAccountRequired"))
        {
            throw new AcmeException($"{e.Message}; every silo needs a valid --acme_eab_kid and --acme_eab_key", e);
        }
    }

    /// <summary>Returns the certificate, its chain and its new key as PEM.</summary>
    /// <param name="host">The one name to certify.</param>
    /// <param name="replacedId">Names the present certificate, if there is one.</param>
    /// <param name="cancel">Gives the order up.</param>
    public async Task<string> Order(string host, string? replacedId, CancellationToken cancel)
    {
        var created = await CreateOrder(host, replacedId, cancel);
        var orderUrl = created.Location ?? throw new AcmeException("the authority has not named the order");
        foreach (var authorization in created.Json["authorizations"]?.AsArray() ?? []) await Authorize(UrlIn(authorization), cancel);

        var order = await AwaitOrder(orderUrl, "ready", await Post(orderUrl, null, cancel), cancel);
        using var certificateKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var finalized = await Post(UrlIn(order["finalize"]), new() { ["csr"] = SigningRequest(host, certificateKey) }, cancel);
        order = await AwaitOrder(orderUrl, "valid", finalized, cancel);

        var chain = await Post(UrlIn(order["certificate"]), null, cancel);
        return $"{chain.Text.Trim()}\n{certificateKey.ExportPkcs8PrivateKeyPem()}\n";
    }

    private static string SigningRequest(string host, ECDsa key)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        var request = new CertificateRequest("", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        return Base64Url.EncodeToString(request.CreateSigningRequest());
    }

    private static string? StatusOf(JsonNode resource) => (string?)resource["status"];

    private static JsonNode? HttpChallengeOf(JsonNode authorization) =>
        authorization["challenges"]?.AsArray().FirstOrDefault(one => (string?)one?["type"] == "http-01");

    private async Task<AcmeAnswer> CreateOrder(string host, string? replacedId, CancellationToken cancel)
    {
        var url = session.UrlOf("newOrder");
        var order = new JsonObject { ["identifiers"] = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host }) };
        if (replacedId is not null && session.Offers(RenewalInfo.Resource))
        {
            // The authority refuses this if another account had the certificate, or if a failed order has named it before.
            order["replaces"] = replacedId;
            if (await TryPost(url, order, cancel) is { } created) return created;

            order.Remove("replaces");
        }

        return await Post(url, order, cancel);
    }

    /// <summary>After a failed check, some authorities leave the challenge open, note the error, and check again only on request.</summary>
    private async Task Authorize(Uri url, CancellationToken cancel)
    {
        var authorization = (await Post(url, null, cancel)).Json;
        if (StatusOf(authorization) == "valid") return;

        var challenge = HttpChallengeOf(authorization) ?? throw new AcmeException("the authority offers no HTTP-01 challenge");
        var challengeUrl = UrlIn(challenge["url"]);
        var needsRequest = StatusOf(challenge) == "pending";
        var failedChecks = 0;
        while (true)
        {
            if (needsRequest) await Post(challengeUrl, [], cancel);

            var answer = await Post(url, null, cancel);
            authorization = answer.Json;
            if (StatusOf(authorization) == "valid") return;

            challenge = HttpChallengeOf(authorization) ?? challenge;
            var error = challenge["error"];
            if (error is not null) failedChecks++;

            var isOpen = StatusOf(authorization) is "pending" or "processing";
            if (!isOpen || failedChecks == MaxFailedChecks) throw AcmeException.Refusal(error ?? authorization["error"]);

            needsRequest = error is not null && StatusOf(challenge) == "pending";
            await Pause(answer, error is null ? MinPollInterval : RecheckInterval, cancel);
        }
    }

    private async Task<JsonNode> AwaitOrder(Uri url, string wanted, AcmeAnswer latest, CancellationToken cancel)
    {
        while (true)
        {
            var order = latest.Json;
            if (StatusOf(order) == wanted) return order;
            if (StatusOf(order) is not ("pending" or "processing" or "ready")) throw AcmeException.Refusal(order["error"]);

            await Pause(latest, MinPollInterval, cancel);
            latest = await Post(url, null, cancel);
        }
    }

    private Task Pause(AcmeAnswer latest, TimeSpan atLeast, CancellationToken cancel)
    {
        var ticks = Math.Clamp(latest.RetryAfter?.Ticks ?? 0, atLeast.Ticks, MaxPollInterval.Ticks);
        return Task.Delay(TimeSpan.FromTicks(ticks), time, cancel);
    }

    /// <summary>Returns null for a refusal, unless the authority asks for a wait.</summary>
    private async Task<AcmeAnswer?> TryPost(Uri url, JsonObject payload, CancellationToken cancel)
    {
        try
        {
            return await Post(url, payload, cancel);
        }
        catch (AcmeException e) when (e.RetryAfter is null)
        {
            return null;
        }
    }

    private Task<AcmeAnswer> Post(Uri url, JsonObject? payload, CancellationToken cancel) =>
        session.Post(url, nonce => key.Sign(url, nonce, _account, payload), cancel);
}
