using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.Http;

namespace MesosOrleans.Cli.Cluster;

/// <summary>Asks agents over HTTP.</summary>
internal sealed class SlaveHttp : IDisposable
{
    private readonly SlavePasses _passes;
    private readonly HttpClient _http;
    private readonly AgentHttpClient _agents;

    public SlaveHttp(MasterHttp master, TimeSpan timeout)
    {
        (_passes, _http) = (new SlavePasses(master), master.AgentClient(timeout));
        _agents = new AgentHttpClient(
            _http, master.Scheme, "there is no such file or directory in the sandbox; 'mesos ls TASK' lists the files");
    }

    /// <summary>What each container of a slave uses.</summary>
    /// <param name="slave">Its ID.</param>
    /// <param name="address"><c>HOST:PORT</c> of the agent.</param>
    /// <param name="cancel">Ends the waiting.</param>
    /// <exception cref="IOException">It does not answer; the message says why.</exception>
    public Task<ContainerEntry[]> Statistics(string slave, string address, CancellationToken cancel) =>
        Read(slave, address, "monitor/statistics.json", UsageJson.Default.ContainerEntryArray, cancel);

    /// <summary>A page of a file of a sandbox.</summary>
    /// <param name="slave">Its ID.</param>
    /// <param name="address"><c>HOST:PORT</c> of the agent.</param>
    /// <param name="path">See <see cref="Sandboxes.PathOf"/>.</param>
    /// <param name="offset">Of its first byte; -1 asks for the size of the file.</param>
    /// <param name="cancel">Ends the waiting.</param>
    /// <param name="file">Which of a rotating log's files: an identity from an earlier page, <c>first</c> or <c>last</c>.</param>
    /// <exception cref="IOException">It cannot be had; the message says why.</exception>
    public Task<FilePageEntry> Read(
        string slave, string address, string path, long offset, CancellationToken cancel, string? file = null) => Read(
        slave, address, $"files/read.json?offset={offset}&path={Uri.EscapeDataString(path)}{(file is null ? "" : $"&file={file}")}",
        UsageJson.Default.FilePageEntry, cancel);

    /// <summary>A large page of a log, without JSON's escaping. An agent of version 0.1.0 answers with an ordinary page.</summary>
    public async Task<FilePageEntry> ReadLog(string slave, string address, string path, long offset, string? file, CancellationToken cancel)
    {
        var question = $"files/read.json?offset={offset}&path={Uri.EscapeDataString(path)}&file={file ?? "last"}&raw";
        var pass = await PassOf(slave, cancel);
        using var answer = await _agents.Ask(address, question, pass, HttpCompletionOption.ResponseContentRead, cancel);
        var body = await answer.Content.ReadAsByteArrayAsync(cancel);
        return answer.Headers.TryGetValues("Mesos-Page", out var page)
            ? JsonSerializer.Deserialize(page.First(), UsageJson.Default.FilePageEntry)! with { Data = Encoding.Latin1.GetString(body) }
            : JsonSerializer.Deserialize(body, UsageJson.Default.FilePageEntry)!;
    }

    /// <summary>The position in a log from which on it is at most so old. An agent of an earlier release answers its start.</summary>
    public Task<FilePageEntry> FindTime(string slave, string address, string path, TimeSpan age, CancellationToken cancel) => Read(
        slave, address, $"files/read.json?offset=0&length=0&path={Uri.EscapeDataString(path)}&file=first&age={(long)age.TotalSeconds + 1}",
        UsageJson.Default.FilePageEntry, cancel);

    public Task<JsonElement> State(string slave, string address, CancellationToken cancel) =>
        Read(slave, address, "state.json", UsageJson.Default.JsonElement, cancel);

    public Task<string?> PassOf(string slave, CancellationToken cancel) => _passes.Of(slave, cancel);

    /// <summary>What is in a directory of a sandbox, as it comes.</summary>
    /// <param name="slave">Its ID.</param>
    /// <param name="address"><c>HOST:PORT</c> of the agent.</param>
    /// <param name="path">See <see cref="Sandboxes.PathOf"/>.</param>
    /// <param name="cancel">Ends the waiting.</param>
    /// <exception cref="IOException">It cannot be had; the message says why.</exception>
    public Task<JsonElement> Browse(string slave, string address, string path, CancellationToken cancel) =>
        Read(slave, address, $"files/browse.json?path={Uri.EscapeDataString(path)}", UsageJson.Default.JsonElement, cancel);

    public void Dispose()
    {
        _http.Dispose();
        _passes.Dispose();
    }

    private async Task<T> Read<T>(string slave, string address, string question, JsonTypeInfo<T> type, CancellationToken cancel) =>
        await _agents.Read(address, question, await _passes.Of(slave, cancel), type, cancel);
}
