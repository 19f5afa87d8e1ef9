using System.Net;
using System.Net.Http.Headers;
using System.Text.Json;
using MesosOrleans.Authentication;
using MesosOrleans.Cli.Local;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Operators;
using MesosOrleans.Wire;

namespace MesosOrleans.Cli.Cluster;

/// <summary>
/// Makes operator calls. Without <c>--credential</c> it uses the <see cref="LocalCredential"/> of <c>mesos local</c> when the silo asks for
/// a login. A refusal becomes a <see cref="CliException"/> with the silo's reason.
/// </summary>
internal sealed class OperatorClient : IDisposable
{
    private const string JsonType = "application/json";

    // Longer than a grain call may take, so that the silo's own explanation arrives first.
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(60);

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http;
    private IReadOnlyList<Uri>? _silos;
    private Credential? _credential;

    /// <param name="values">Of a set that has <see cref="ClusterFlags.Master"/> and <see cref="ClusterFlags.Access"/>.</param>
    public OperatorClient(FlagValues values)
    {
        Master = new MasterHttp(values);
        _credential = Master.Credential;
        var handler = Master.Tls?.Handler(followsRedirects: false) ?? new SocketsHttpHandler { AllowAutoRedirect = false };
        handler.ConnectTimeout = ConnectTimeout;
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
    }

    /// <summary>Reads the state and other documents of the same silos.</summary>
    public MasterHttp Master { get; }

    /// <summary>The principal that changes are made as, or null if there is no login.</summary>
    public async Task<string?> Principal(CancellationToken cancel)
    {
        await TryLocalLogin(cancel);
        return _credential?.Principal;
    }

    /// <summary>Makes a call of the operator API. The response is empty if the call has none.</summary>
    public async Task<MasterResponse> Call(MasterCall call, CancellationToken cancel)
    {
        var body = await Send(HttpMethod.Post, "api/v1", MasterCallCodec.Instance.ToJson(call, Dialect.V1), cancel);
        try
        {
            return body.Length == 0 ? new MasterResponse() : MasterResponseCodec.Instance.FromJson(body, Dialect.V1);
        }
        catch (Exception e) when (e is JsonException or MessageException)
        {
            throw new CliException($"the answer of {_silos![0].Authority} is not understood ({e.Message}); check --master");
        }
    }

    /// <summary>Sends a request with an optional JSON body to a path such as <c>master/machines</c>, and returns the answer.</summary>
    public async Task<byte[]> Send(HttpMethod method, string path, byte[]? json, CancellationToken cancel) =>
        (await Exchange(method, path, json, ifMatch: null, cancel)).Body;

    /// <summary>As <see cref="Send"/>, for a conditional request or an answer whose headers matter.</summary>
    public async Task<(byte[] Body, HttpResponseHeaders Headers)> Exchange(
        HttpMethod method, string path, byte[]? json, EntityTagHeaderValue? ifMatch, CancellationToken cancel)
    {
        using var answer = await SendToFirst(method, path, json, ifMatch, cancel);
        if (answer.IsSuccessStatusCode)
        {
            return (await answer.Content.ReadAsByteArrayAsync(cancel), answer.Headers);
        }

        if (answer.StatusCode != HttpStatusCode.Unauthorized)
        {
            var reason = (await answer.Content.ReadAsStringAsync(cancel)).Trim();
            throw new CliException(reason.Length > 0 ? reason : $"the master answers /{path} with status {(int)answer.StatusCode}")
            {
                IsTransient = answer.StatusCode == HttpStatusCode.ServiceUnavailable,
                IsNotFound = answer.StatusCode == HttpStatusCode.NotFound,
            };
        }

        if (await TryLocalLogin(cancel))
        {
            return await Exchange(method, path, json, ifMatch, cancel);
        }

        throw new CliException(_credential is null
            ? "the master needs a login from its --credentials: give --credential=PATH, or set it with 'mesos config credential PATH'"
            : "the master does not know the principal of --credential, or not with this secret");
    }

    public void Dispose()
    {
        _http.Dispose();
        Master.Dispose();
    }

    private async Task<bool> TryLocalLogin(CancellationToken cancel)
    {
        if (_credential is not null)
        {
            return false;
        }

        using var answer = await SendToFirst(HttpMethod.Get, "master/flags", null, null, cancel);
        var path = answer.IsSuccessStatusCode ? CredentialsPath(await answer.Content.ReadAsByteArrayAsync(cancel)) : null;
        if (LocalCredential.Find(path, answer.RequestMessage!.RequestUri!) is not { } local)
        {
            return false;
        }

        (_credential, _silos) = (local.Credential, [local.Address]);
        return true;
    }

    private static string? CredentialsPath(byte[] flags)
    {
        try
        {
            using var document = JsonDocument.Parse(flags);
            return document.RootElement.GetProperty("flags").GetProperty(SecurityFlags.Credentials.Name).GetString();
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException)
        {
            return null;
        }
    }

    // A change goes to the next silo only if it cannot have reached this one: reserving twice would reserve twice as much.
    private async Task<HttpResponseMessage> SendToFirst(
        HttpMethod method, string path, byte[]? json, EntityTagHeaderValue? ifMatch, CancellationToken cancel)
    {
        HttpRequestException? first = null;
        foreach (var silo in _silos ??= await Master.Addresses(cancel))
        {
            using var request = new HttpRequestMessage(method, new Uri(silo, path));
            request.Headers.Accept.ParseAdd(JsonType);
            request.Content = json is null ? null : new ByteArrayContent(json) { Headers = { ContentType = new(JsonType) } };
            request.Headers.Authorization = _credential is null ? null : AuthenticationHeaderValue.Parse(BasicHeader.Write(_credential));
            if (ifMatch is not null)
            {
                request.Headers.IfMatch.Add(ifMatch);
            }

            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancel);
            deadline.CancelAfter(RequestTimeout);
            try
            {
                return await _http.SendAsync(request, deadline.Token);
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
            {
                var neverConnected = e is HttpRequestException { HttpRequestError: var error }
                    ? error is HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError
                        or HttpRequestError.SecureConnectionError
                    : !deadline.IsCancellationRequested;
                if (!neverConnected && method != HttpMethod.Get)
                {
                    throw new CliException($"the master at {silo.Authority} did not answer, so the request may or may not have taken "
                        + "effect; check before you repeat it");
                }

                first ??= e as HttpRequestException ?? new HttpRequestException("no answer in time", e);
            }
        }

        throw new MasterUnreachableException(_silos, first!);
    }
}
