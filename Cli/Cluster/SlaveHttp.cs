using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.Following;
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

    /// <summary>A file of a sandbox, to read in parts or to follow.</summary>
    /// <param name="slave">Its ID.</param>
    /// <param name="address"><c>HOST:PORT</c> of the agent.</param>
    /// <param name="path">See <see cref="Sandboxes.PathOf"/>.</param>
    public AgentLog Log(string slave, string address, string path) => new(_agents, address, path, cancel => PassOf(slave, cancel));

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
