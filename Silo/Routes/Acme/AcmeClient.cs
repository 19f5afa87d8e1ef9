using System.Buffers.Text;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;

namespace MesosOrleans.Silo.Routes.Acme;

/// <summary>The authority has refused, or has not kept to the protocol.</summary>
internal sealed class AcmeException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>Orders one certificate by the HTTP-01 challenge (RFC 8555). The routers answer it without being told of the order.</summary>
internal sealed class AcmeClient(HttpClient http, Uri directoryUrl, AcmeAccountKey key, TimeProvider time)
{
    private const string BadNonce = "urn:ietf:params:acme:error:badNonce";
    private const int MaxNonceAttempts = 10, MaxDetailChars = 400;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private JsonNode _directory = new JsonObject();
    private Uri? _account;
    private string? _nonce;

    /// <summary>Returns the certificate, its chain and its new key as PEM.</summary>
    public async Task<string> Order(string host, string? email, CancellationToken cancel)
    {
        _directory = JsonNode.Parse(await http.GetStringAsync(directoryUrl, cancel))!;
        var account = new JsonObject { ["termsOfServiceAgreed"] = true };
        if (email is not null) account["contact"] = new JsonArray($"mailto:{email}");
        _account = (await Post(UrlIn(_directory["newAccount"]), account, cancel)).Location;

        var identifiers = new JsonArray(new JsonObject { ["type"] = "dns", ["value"] = host });
        var created = await Post(UrlIn(_directory["newOrder"]), new() { ["identifiers"] = identifiers }, cancel);
        var orderUrl = created.Location ?? throw new AcmeException("the authority has not named the order");
        foreach (var authorization in created.Json["authorizations"]?.AsArray() ?? []) await Authorize(UrlIn(authorization), cancel);

        var order = await AwaitStatus(orderUrl, "ready", cancel);
        using var certificateKey = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        await Post(UrlIn(order["finalize"]), new() { ["csr"] = SigningRequest(host, certificateKey) }, cancel);
        order = await AwaitStatus(orderUrl, "valid", cancel);

        var chain = await Post(UrlIn(order["certificate"]), null, cancel);
        return $"{chain.Text.Trim()}\n{certificateKey.ExportPkcs8PrivateKeyPem()}\n";
    }

    private static Uri UrlIn(JsonNode? text) =>
        Uri.TryCreate((string?)text, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps
            ? url
            : throw new AcmeException("the authority's answer lacks an https URL; check --acme_directory");

    private static string SigningRequest(string host, ECDsa key)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddDnsName(host);
        var request = new CertificateRequest("", key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(names.Build());
        return Base64Url.EncodeToString(request.CreateSigningRequest());
    }

    /// <summary>The detail may quote a page that the host has served, so it is cut to one short line.</summary>
    private static AcmeException Refusal(JsonNode? problem)
    {
        var detail = (string?)problem?["detail"] ?? "it gave no reason";
        return new($"the authority refused: {string.Concat(detail.Take(MaxDetailChars).Select(c => char.IsControl(c) ? ' ' : c))}");
    }

    private async Task Authorize(Uri url, CancellationToken cancel)
    {
        var authorization = (await Post(url, null, cancel)).Json;
        if ((string?)authorization["status"] == "valid") return;

        var challenge = authorization["challenges"]?.AsArray().FirstOrDefault(one => (string?)one?["type"] == "http-01")
            ?? throw new AcmeException("the authority offers no HTTP-01 challenge");
        if ((string?)challenge["status"] == "pending") await Post(UrlIn(challenge["url"]), [], cancel);
        await AwaitStatus(url, "valid", cancel);
    }

    private async Task<JsonNode> AwaitStatus(Uri url, string wanted, CancellationToken cancel)
    {
        while (true)
        {
            var resource = (await Post(url, null, cancel)).Json;
            var status = (string?)resource["status"];
            if (status == wanted) return resource;

            var ofChallenges = resource["challenges"]?.AsArray().Select(one => one?["error"]).FirstOrDefault(error => error is not null);
            if (status is not ("pending" or "processing" or "ready")) throw Refusal(resource["error"] ?? ofChallenges);

            await Task.Delay(PollInterval, time, cancel);
        }
    }

    private async Task<Answer> Post(Uri url, JsonObject? payload, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            var nonce = _nonce ?? await NewNonce(cancel);
            using var body = new StringContent(key.Sign(url, nonce, _account, payload), new MediaTypeHeaderValue("application/jose+json"));
            using var response = await http.PostAsync(url, body, cancel);
            _nonce = NonceIn(response);
            var answer = new Answer(await response.Content.ReadAsStringAsync(cancel), response.Headers.Location);
            if (response.IsSuccessStatusCode) return answer;
            if (!answer.Text.TrimStart().StartsWith('{')) throw new AcmeException($"the authority answered {(int)response.StatusCode}");
            if ((string?)answer.Json["type"] != BadNonce || attempt == MaxNonceAttempts) throw Refusal(answer.Json);
        }
    }

    private async Task<string> NewNonce(CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, UrlIn(_directory["newNonce"]));
        using var response = await http.SendAsync(request, cancel);
        return NonceIn(response) ?? throw new AcmeException("the authority has sent no nonce; check --acme_directory");
    }

    private static string? NonceIn(HttpResponseMessage response) =>
        response.Headers.TryGetValues("Replay-Nonce", out var values) ? values.First() : null;

    private sealed record Answer(string Text, Uri? Location)
    {
        public JsonNode Json => JsonNode.Parse(Text) ?? new JsonObject();
    }
}
