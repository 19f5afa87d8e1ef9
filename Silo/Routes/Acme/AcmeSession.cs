using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;

namespace MesosOrleans.Silo.Routes.Acme;

/// <summary>A successful answer of the authority.</summary>
internal sealed record AcmeAnswer(string Text, Uri? Location, TimeSpan? RetryAfter)
{
    public JsonNode Json => JsonNode.Parse(Text) ?? new JsonObject();
}

/// <summary>
/// Sends requests to an authority (RFC 8555, section 6). It repeats one whose nonce was refused, or for which the authority asks a short
/// wait. Any other refusal is an <see cref="AcmeException"/>.
/// </summary>
internal sealed class AcmeSession(HttpClient http, TimeProvider time)
{
    private const int MaxAttempts = 10;

    /// <summary>Other teams' orders wait meanwhile, so a longer wait ends the order.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan MinWait = TimeSpan.FromSeconds(1);

    private JsonNode _directory = new JsonObject();
    private string? _nonce;

    public bool NeedsExternalAccount => _directory["meta"]?["externalAccountRequired"]?.ToString() == "true";

    public static Uri UrlIn(JsonNode? text) =>
        Uri.TryCreate((string?)text, UriKind.Absolute, out var url) && url.Scheme == Uri.UriSchemeHttps
            ? url
            : throw new AcmeException("the authority's answer lacks an https URL; check --acme_directory");

    /// <summary>Call this first.</summary>
    public async Task ReadDirectory(Uri url, CancellationToken cancel) => _directory = (await Get(url, cancel)).Json;

    public bool Offers(string resource) => _directory[resource] is not null;

    public Uri UrlOf(string resource) => UrlIn(_directory[resource]);

    public Task<AcmeAnswer> Get(Uri url, CancellationToken cancel) => Repeat(() => Send(HttpMethod.Get, url, null, cancel), cancel);

    /// <summary>Sends the body that <paramref name="sign"/> makes for a nonce.</summary>
    public Task<AcmeAnswer> Post(Uri url, Func<string, string> sign, CancellationToken cancel) =>
        Repeat(async () => await Send(HttpMethod.Post, url, sign(await TakeNonce(cancel)), cancel), cancel);

    private async Task<AcmeAnswer> Repeat(Func<Task<AcmeAnswer>> send, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await send();
            }
            catch (AcmeException e) when (attempt < MaxAttempts && (e.Type == "badNonce" || e.RetryAfter <= MaxWait))
            {
                await Task.Delay(e.RetryAfter ?? TimeSpan.Zero, time, cancel);
            }
        }
    }

    private async Task<string> TakeNonce(CancellationToken cancel)
    {
        if (_nonce is null) await Send(HttpMethod.Head, UrlOf("newNonce"), null, cancel);

        return _nonce ?? throw new AcmeException("the authority has sent no nonce; check --acme_directory");
    }

    private async Task<AcmeAnswer> Send(HttpMethod method, Uri url, string? body, CancellationToken cancel)
    {
        using var request = new HttpRequestMessage(method, url);
        if (body is not null) request.Content = new StringContent(body, new MediaTypeHeaderValue("application/jose+json"));

        using var response = await http.SendAsync(request, cancel);
        _nonce = response.Headers.TryGetValues("Replay-Nonce", out var nonces) ? nonces.First() : null;
        var answer = new AcmeAnswer(await response.Content.ReadAsStringAsync(cancel), response.Headers.Location, RetryAfterOf(response));
        if (response.IsSuccessStatusCode) return answer;

        // Some authorities put the header on every answer, also on a refusal that no wait can cure.
        var isBusy = response.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError;
        var retryAfter = isBusy ? answer.RetryAfter : null;
        if (answer.Text.TrimStart().StartsWith('{')) throw AcmeException.Refusal(answer.Json, retryAfter);

        throw new AcmeException($"{url} answers with the status {(int)response.StatusCode}") { RetryAfter = retryAfter };
    }

    /// <summary>A date counts from the authority's own clock, if the answer shows that.</summary>
    private TimeSpan? RetryAfterOf(HttpResponseMessage response)
    {
        var header = response.Headers.RetryAfter;
        var wait = header?.Delta ?? (header?.Date - (response.Headers.Date ?? time.GetUtcNow()));
        return wait < MinWait ? MinWait : wait;
    }
}
