using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.AgentHost.Http;
using MesosOrleans.Following;
using MesosOrleans.Http;
using MesosOrleans.Protocol;
using MesosOrleans.Silo.Security.Http;

namespace MesosOrleans.Silo.Cluster;

/// <summary>Reads sandboxes at the agents, for browsers that reach the silo only. Each question says for whom: the agent shows a principal what <c>access_sandboxes</c> allows him; null where nobody has to log in.</summary>
internal sealed class AgentFiles(HttpClient http, string scheme, AgentPasses passes)
{
    private readonly AgentHttpClient _agents = new(
        http, scheme, "there is no such file or folder: the task has not written it, or its sandbox was deleted to make room");

    /// <summary>What is in a folder, folders first.</summary>
    /// <exception cref="IOException">It cannot be had; the message says why.</exception>
    public async Task<ImmutableArray<BrowsedFile>> Browse(SlaveInfo slave, string? reader, string path, CancellationToken cancelled)
    {
        var files = await Read(slave, reader, $"browse.json?path={Uri.EscapeDataString(path)}", BrowseJson.Readable.ImmutableArrayBrowsedFile, cancelled);
        return [.. files.OrderByDescending(file => file.Mode.StartsWith('d')).ThenBy(file => file.Path, StringComparer.Ordinal)];
    }

    /// <summary>A file to read in parts or to follow.</summary>
    public AgentLog Log(SlaveInfo slave, string? reader, string path) =>
        new(_agents, AddressOf(slave), path, _ => Task.FromResult(passes.Of(slave, reader)));

    /// <summary>A whole file as it comes, for who saves it.</summary>
    /// <exception cref="IOException">It cannot be had; the message says why.</exception>
    public Task<HttpResponseMessage> Download(SlaveInfo slave, string? reader, string path, CancellationToken cancelled) =>
        _agents.Ask(AddressOf(slave), $"files/download.json?path={Uri.EscapeDataString(path)}", passes.Of(slave, reader), cancelled);

    private Task<T> Read<T>(SlaveInfo slave, string? reader, string question, JsonTypeInfo<T> type, CancellationToken cancelled) =>
        _agents.Read(AddressOf(slave), $"files/{question}", passes.Of(slave, reader), type, cancelled);

    private static string AddressOf(SlaveInfo slave) => string.Create(CultureInfo.InvariantCulture, $"{slave.Hostname}:{slave.Port}");
}
