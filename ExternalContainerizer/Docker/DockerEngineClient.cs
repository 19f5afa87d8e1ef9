using System.Formats.Tar;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.Connection;
using MesosOrleans.ExternalContainerizer.Plans;

namespace MesosOrleans.ExternalContainerizer.Docker;

/// <summary>The engine answered that it will not, with its words.</summary>
internal sealed class DockerRefusalException(HttpStatusCode code, string message) : Exception(message)
{
    public HttpStatusCode Code => code;
}

/// <summary>
/// The Engine API on its Unix socket, in the newest version that both sides know.
/// </summary>
/// <remarks><see cref="DockerRefusalException"/> is what the engine refuses, <see cref="HttpRequestException"/> and <see cref="IOException"/> what did not come through.</remarks>
internal sealed class DockerEngineClient(string socket) : IDisposable
{
    /// <summary>The socket that this process connected last. An upgraded stream cannot close only its sending half.</summary>
    public static Socket? LastConnection { get; private set; }

    private readonly HttpClient _http = ClientOf(socket);

    private static readonly Version Oldest = new(1, 24), Newest = new(1, 48);

    private Version? _version;

    public void Dispose() => _http.Dispose();

    private static HttpClient ClientOf(string socket)
    {
        var handler = HttpClients.Direct();
        handler.ConnectCallback = async (_, cancellation) =>
        {
            var connection = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            try
            {
                await connection.ConnectAsync(new UnixDomainSocketEndPoint(socket), cancellation);
                LastConnection = connection;
                return new NetworkStream(connection, ownsSocket: true);
            }
            catch
            {
                connection.Dispose();
                throw;
            }
        };

        // The engine redirects a path that is not clean to the clean one, and every address leads to its socket.
        handler.AllowAutoRedirect = true;
        var client = HttpClients.Create(handler, Timeout.InfiniteTimeSpan);
        client.BaseAddress = new Uri("http://docker");
        return client;
    }

    public Task<EngineInfo> Info(CancellationToken cancellation) => Get("/info", DockerJson.Default.EngineInfo, cancellation);

    /// <summary>Null if the image is not there.</summary>
    public async Task<ImageDocument?> FindImage(string reference, CancellationToken cancellation)
    {
        try
        {
            return await Get($"/images/{reference}/json", DockerJson.Default.ImageDocument, cancellation);
        }
        catch (DockerRefusalException e) when (e.Code == HttpStatusCode.NotFound)
        {
            return null;
        }
    }

    /// <summary>Pulls an image, and tells what happens meanwhile.</summary>
    /// <exception cref="ContainerizerException">It could not be pulled.</exception>
    public async Task Pull(ImageName image, string? credentials, Action<string> tell, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(
            HttpMethod.Post, $"/images/create?fromImage={Uri.EscapeDataString(image.Name!)}&tag={Uri.EscapeDataString(image.Tag!)}");
        if (credentials is not null) request.Headers.TryAddWithoutValidation("X-Registry-Auth", credentials);
        using var response = await Send(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        using var lines = new StreamReader(await response.Content.ReadAsStreamAsync(cancellation));
        var progress = new PullProgress();
        while (await lines.ReadLineAsync(cancellation) is { } text)
        {
            if (text.Length == 0 || JsonSerializer.Deserialize(text, DockerJson.Default.PullLine) is not { } line) continue;
            if (line.Failure is { } failure) throw new ContainerizerException($"image '{image.Text}' cannot be pulled: {failure}");
            if (progress.Next(line) is { } shown) tell(shown);
        }
    }

    public async Task Create(string name, CreateRequest container, CancellationToken cancellation) =>
        (await Post($"/containers/create?name={name}", JsonSerializer.SerializeToUtf8Bytes(container, DockerJson.Default.CreateRequest), cancellation)).Dispose();

    public async Task Start(string name, CancellationToken cancellation) => (await Post($"/containers/{name}/start", null, cancellation)).Dispose();

    public Task<HttpResponseMessage> Attach(string name, CancellationToken cancellation) =>
        Post($"/containers/{name}/attach?stream=1&stdout=1&stderr=1", null, cancellation);

    public Task<ContainerDocument> Inspect(string name, CancellationToken cancellation) =>
        Get($"/containers/{name}/json", DockerJson.Default.ContainerDocument, cancellation);

    /// <summary>The text of a file in a container; empty if it is not there.</summary>
    public async Task<string> ReadFile(string name, string path, CancellationToken cancellation, int linksLeft = 40)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/containers/{name}/archive?path={Uri.EscapeDataString(path)}");
        try
        {
            using var response = await Send(request, HttpCompletionOption.ResponseContentRead, cancellation);
            await using var archive = new TarReader(await response.Content.ReadAsStreamAsync(cancellation));
            var entry = await archive.GetNextEntryAsync(copyData: true, cancellation);
            if (entry?.EntryType == TarEntryType.SymbolicLink && linksLeft > 0)
                return await ReadFile(name, Path.Combine(Path.GetDirectoryName(path) ?? "/", entry.LinkName), cancellation, linksLeft - 1);
            if (entry?.DataStream is not { } content) return "";
            using var text = new StreamReader(content);
            return await text.ReadToEndAsync(cancellation);
        }
        catch (DockerRefusalException e) when (e.Code == HttpStatusCode.NotFound)
        {
            return "";
        }
    }

    /// <summary>Streams a path of a container as a tar archive.</summary>
    public async Task<T> ReadArchive<T>(string name, string path, Func<Stream, Task<T>> read, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/containers/{name}/archive?path={Uri.EscapeDataString(path)}");
        using var response = await Send(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        return await read(await response.Content.ReadAsStreamAsync(cancellation));
    }

    /// <summary>Reads all files of a container, without its volumes, as a tar archive.</summary>
    public async Task<T> Export<T>(string name, Func<Stream, Task<T>> read, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, $"/containers/{name}/export");
        using var response = await Send(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
        return await read(await response.Content.ReadAsStreamAsync(cancellation));
    }

    /// <summary>Returns where a link in a container leads, or null if the engine shows none there.</summary>
    public async Task<string?> ReadLink(string name, string path, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Head, $"/containers/{name}/archive?path={Uri.EscapeDataString(path)}");
        try
        {
            using var response = await Send(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
            if (!response.Headers.TryGetValues("X-Docker-Container-Path-Stat", out var values)) return null;

            using var status = JsonDocument.Parse(Convert.FromBase64String(values.First()));
            return status.RootElement.TryGetProperty("linkTarget", out var link) && link.GetString() is { Length: > 0 } target
                ? target
                : null;
        }
        catch (DockerRefusalException)
        {
            // The path is missing, or lies below a file.
            return null;
        }
    }

    public Task<EngineVersions> Versions(CancellationToken cancellation) =>
        Get("/version", DockerJson.Default.EngineVersions, cancellation);

    /// <summary>Ends when the container does not run, at once if it does not now.</summary>
    public async Task AwaitEnd(string name, CancellationToken cancellation)
    {
        using var response = await Post($"/containers/{name}/wait", null, cancellation);
        await response.Content.ReadAsByteArrayAsync(cancellation);
    }

    public async Task Signal(string name, string signal, CancellationToken cancellation) =>
        (await Post($"/containers/{name}/kill?signal={signal}", null, cancellation)).Dispose();

    public async Task Rename(string name, string to, CancellationToken cancellation) =>
        (await Post($"/containers/{name}/rename?name={to}", null, cancellation)).Dispose();

    public async Task Update(string name, HostConfig limits, CancellationToken cancellation) =>
        (await Post($"/containers/{name}/update", JsonSerializer.SerializeToUtf8Bytes(limits, DockerJson.Default.HostConfig), cancellation)).Dispose();

    public Task<StatsDocument> Stats(string name, CancellationToken cancellation) =>
        Get($"/containers/{name}/stats?stream=false&one-shot=true", DockerJson.Default.StatsDocument, cancellation);

    /// <summary>Kills and removes it with its own volumes.</summary>
    public async Task Remove(string name, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Delete, $"/containers/{name}?force=true&v=true");
        (await Send(request, HttpCompletionOption.ResponseContentRead, cancellation)).Dispose();
    }

    /// <summary>All containers with a label, running or not.</summary>
    public Task<ContainerEntry[]> List(string label, string value, CancellationToken cancellation)
    {
        var filters = JsonSerializer.Serialize(new Dictionary<string, string[]> { ["label"] = [$"{label}={value}"] }, DockerJson.Default.DictionaryStringStringArray);
        return Get($"/containers/json?all=true&filters={Uri.EscapeDataString(filters)}", DockerJson.Default.ContainerEntryArray, cancellation);
    }

    private async Task<T> Get<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, path);
        using var response = await Send(request, HttpCompletionOption.ResponseContentRead, cancellation);
        await using var body = await response.Content.ReadAsStreamAsync(cancellation);
        return await JsonSerializer.DeserializeAsync(body, type, cancellation) ?? throw new ContainerizerException($"{path}: the engine answered null");
    }

    private async Task<HttpResponseMessage> Post(string path, byte[]? body, CancellationToken cancellation)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, path);
        if (body is not null)
        {
            request.Content = new ByteArrayContent(body);
            request.Content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        }

        return await Send(request, HttpCompletionOption.ResponseHeadersRead, cancellation);
    }

    public async Task<HttpResponseMessage> Send(HttpRequestMessage request, HttpCompletionOption completion, CancellationToken cancellation)
    {
        _version ??= await Negotiate(cancellation);
        request.RequestUri = new Uri($"/v{_version}{request.RequestUri!.OriginalString}", UriKind.Relative);
        var response = await _http.SendAsync(request, completion, cancellation);
        if (response.IsSuccessStatusCode || response.StatusCode is HttpStatusCode.NotModified or HttpStatusCode.SwitchingProtocols)
            return response;
        using (response)
        {
            var text = await response.Content.ReadAsStringAsync(cancellation);
            throw new DockerRefusalException(response.StatusCode, MessageOf(text) ?? $"{(int)response.StatusCode} {text}");
        }
    }

    private async Task<Version> Negotiate(CancellationToken cancellation)
    {
        using var ping = await _http.GetAsync(new Uri("/_ping", UriKind.Relative), cancellation);
        if (!ping.Headers.TryGetValues("Api-Version", out var values) || !Version.TryParse(values.First(), out var theirs)) return Oldest;
        return theirs < Newest ? theirs : Newest;
    }

    private static string? MessageOf(string text)
    {
        try
        {
            return JsonSerializer.Deserialize(text, DockerJson.Default.ErrorAnswer)?.Message;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
