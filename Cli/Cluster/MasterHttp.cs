using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.Authentication;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Cluster;

/// <summary>Asks the silos over HTTP; of several, the first that answers.</summary>
internal sealed class MasterHttp : IDisposable
{
    private readonly MasterLocator _locator;
    private readonly HttpClient _http;
    private IReadOnlyList<Uri>? _masters;

    /// <exception cref="CliException">The address is malformed.</exception>
    /// <exception cref="CredentialsException">The file of <c>--credential</c> cannot be used.</exception>
    public MasterHttp(FlagValues values)
        : this(values.Get(ClusterFlags.Master), values)
    {
    }

    /// <param name="masters">See <see cref="MasterAddress"/>.</param>
    /// <param name="values">Of a set that has <see cref="ClusterFlags.Access"/>.</param>
    /// <exception cref="CliException">The address is malformed.</exception>
    /// <exception cref="CredentialsException">The file of <c>--credential</c> cannot be used.</exception>
    public MasterHttp(string masters, FlagValues values)
    {
        Tls = TlsFlags.IdentityOf(values);
        _http = new HttpClient(Tls?.Handler(followsRedirects: false) ?? new SocketsHttpHandler { AllowAutoRedirect = false }) { Timeout = TimeSpan.FromSeconds(10) };
        try
        {
            _locator = new MasterLocator(masters, Tls is not null);
        }
        catch (FormatException problem)
        {
            throw new CliException(problem.Message, ExitCodes.BadUsage);
        }

        Credential = SecurityFlags.CredentialOf(values);
        if (Credential is not null)
        {
            _http.DefaultRequestHeaders.Add("Authorization", BasicHeader.Write(Credential));
        }
    }

    /// <summary>By which the silos are told who asks; null: they are not.</summary>
    public Credential? Credential { get; }

    /// <summary>How silos and agents are asked over TLS; null: in the clear.</summary>
    public TlsIdentity? Tls { get; }

    /// <summary>How the addresses of agents begin.</summary>
    public string Scheme => Tls is null ? "http" : "https";

    /// <summary>With which agents are asked.</summary>
    public HttpClient AgentClient(TimeSpan timeout) => new(Tls?.Handler() ?? new SocketsHttpHandler()) { Timeout = timeout };

    /// <exception cref="MasterUnreachableException">No silo answers.</exception>
    /// <exception cref="CliException">What answers is no silo.</exception>
    public Task<StateDocument> State(CancellationToken cancel) => Read("master/state.json", StateJson.Default.StateDocument, cancel);

    /// <summary>The same from the document of Mesos 1.x, which also names the users of tasks.</summary>
    public Task<StateDocument> StateWithUsers(CancellationToken cancel) => Read("master/state", StateJson.Default.StateDocument, cancel);

    /// <summary>The silos that there are.</summary>
    /// <exception cref="MasterUnreachableException">No silo answers.</exception>
    /// <exception cref="CliException">What answers is no silo.</exception>
    public Task<GatewayDocument> Silos(CancellationToken cancel) => Read("master/gateways", GatewayJson.Default.GatewayDocument, cancel);

    /// <summary>A document of the silo, such as <c>master/state.json</c>.</summary>
    /// <exception cref="MasterUnreachableException">No silo answers.</exception>
    /// <exception cref="CliException">What answers is no silo.</exception>
    public Task<JsonElement> Json(string path, CancellationToken cancel) => Read(path, StateJson.Default.JsonElement, cancel);

    /// <summary><c>HOST:PORT</c> of the silo that leads, or of the one that answers while none does.</summary>
    /// <exception cref="MasterUnreachableException">No silo answers.</exception>
    /// <exception cref="CliException">What answers is no silo.</exception>
    public async Task<string> Leader(CancellationToken cancel)
    {
        return await First(async master =>
        {
            using var answer = await _http.GetAsync(new Uri(master, "master/redirect"), cancel);
            Known(answer, master);
            return answer.Headers.Location?.Authority
                ?? throw new CliException($"what answers at {master.Authority} is no silo: /master/redirect does not lead anywhere");
        }, cancel);
    }

    /// <summary>With which agents are read that authenticate over HTTP; null: the silos vouch for nobody.</summary>
    /// <exception cref="MasterUnreachableException">No silo answers.</exception>
    public Task<PassesDocument?> Passes(CancellationToken cancel) => First(async master =>
    {
        using var answer = await _http.GetAsync(new Uri(master, "master/passes"), cancel);
        return answer.IsSuccessStatusCode
            ? JsonSerializer.Deserialize(await answer.Content.ReadAsByteArrayAsync(cancel), AuthenticationJson.Default.PassesDocument)
            : null;
    }, cancel);

    /// <summary>A ticket that names this principal to one agent, for one exec session.</summary>
    public Task<string> ExecTicket(string slave, CancellationToken cancel) =>
        Text($"master/exec_ticket?slave={Uri.EscapeDataString(slave)}", cancel);

    /// <summary>The state as it came.</summary>
    /// <exception cref="MasterUnreachableException">No silo answers.</exception>
    public Task<string> StateText(CancellationToken cancel) => Text("master/state.json", cancel);

    /// <exception cref="MasterUnreachableException">ZooKeeper names no master.</exception>
    public async Task<IReadOnlyList<Uri>> Addresses(CancellationToken cancel) => _masters ??= await _locator.Resolve(cancel);

    /// <summary>A directory that starts from these masters and learns of the others. The caller disposes it.</summary>
    public GatewayDirectory NewDirectory() => new(_locator.Listed, Tls) { Locator = _locator.Listed.Count == 0 ? _locator : null };

    public void Dispose() => _http.Dispose();

    private Task<string> Text(string path, CancellationToken cancel) => First(async master =>
    {
        using var answer = await _http.GetAsync(new Uri(master, path), cancel);
        Known(answer, master);
        return await answer.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancel);
    }, cancel);

    // The other silos would say the same.
    private void Known(HttpResponseMessage answer, Uri master)
    {
        switch (answer.StatusCode)
        {
            case HttpStatusCode.Unauthorized:
                throw new CliException($"the master at {master.Authority} " + (Credential is not null
                    ? "does not know the principal of --credential, or not with this secret"
                    : "wants to know who this is: give --credential=PATH, or set it with 'mesos config credential PATH'"));
            case HttpStatusCode.Forbidden:
                using (var body = new StreamReader(answer.Content.ReadAsStream()))
                {
                    throw new CliException($"the master at {master.Authority} refuses this principal: {body.ReadToEnd().Trim()}");
                }
        }
    }

    private async Task<T> Read<T>(string path, JsonTypeInfo<T> type, CancellationToken cancel)
    {
        var text = await Text(path, cancel);
        try
        {
            return JsonSerializer.Deserialize(text, type) ?? throw new JsonException("it is null");
        }
        catch (JsonException problem)
        {
            throw new CliException(
                $"what answers at {(await Addresses(cancel))[0].Authority} is no silo: /{path} is not understood ({problem.Message})");
        }
    }

    private async Task<T> First<T>(Func<Uri, Task<T>> ask, CancellationToken cancel)
    {
        HttpRequestException? first = null;
        var masters = await Addresses(cancel);
        foreach (var master in masters)
        {
            try
            {
                return await ask(master);
            }
            catch (HttpRequestException problem)
            {
                first ??= problem;
            }
            catch (TaskCanceledException problem) when (!cancel.IsCancellationRequested)
            {
                first ??= new HttpRequestException($"no answer within {_http.Timeout.TotalSeconds} s", problem);
            }
        }

        _masters = null;
        throw new MasterUnreachableException(masters, first!);
    }
}
