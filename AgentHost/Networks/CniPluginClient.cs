using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.AgentHost.Containerizers;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>The parameters that all plugins of one network get for a container.</summary>
/// <param name="Container">Its ID.</param>
/// <param name="Namespace">Null if the namespace is gone, as after a reboot.</param>
/// <param name="Interface">The name of its device.</param>
/// <param name="SearchPath">The plugins' directories.</param>
internal sealed record CniCall(string Container, string? Namespace, string Interface, string SearchPath);

/// <summary>A plugin has reported an error.</summary>
internal sealed class CniException(string message, bool isTransient) : Exception(message)
{
    public bool IsTransient => isTransient;
}

/// <summary>Calls one CNI plugin.</summary>
internal sealed class CniPluginClient(NetworkPrograms programs)
{
    private const string TryAgainLater = "11";
    private const int CallsAtATime = 8, MessageLengthMax = 1000;

    // Each plugin has its own limit, so that one that hangs delays no network without it.
    private readonly ConcurrentDictionary<string, SemaphoreSlim> _turns = new();

    /// <exception cref="ContainerizerException">The plugin is not installed.</exception>
    public static string Locate(string type, string searchPath) =>
        searchPath.Split(':', StringSplitOptions.RemoveEmptyEntries).Select(directory => Path.GetFullPath(Path.Combine(directory, type)))
            .FirstOrDefault(File.Exists)
        ?? throw new ContainerizerException($"the CNI plugin '{type}' is not in --network_cni_plugins_dir={searchPath} "
            + "(the package containernetworking-plugins has the standard ones)");

    /// <summary>Returns the plugin's result, or null if it printed none.</summary>
    /// <exception cref="CniException">The plugin failed, or could not run.</exception>
    public async Task<JsonObject?> Call(string command, CniCall call, JsonObject plugin, JsonNode? previous)
    {
        var (type, input) = (CniNetwork.TypeOf(plugin), plugin.DeepClone());
        if (previous is not null) input["prevResult"] = previous.DeepClone();
        var variables = new Dictionary<string, string>
        {
            ["CNI_COMMAND"] = command,
            ["CNI_CONTAINERID"] = call.Container,
            ["CNI_IFNAME"] = call.Interface,
            ["CNI_PATH"] = string.Join(':', call.SearchPath.Split(':', StringSplitOptions.RemoveEmptyEntries).Select(Path.GetFullPath)),
        };
        if (call.Namespace is { } path) variables["CNI_NETNS"] = path;
        var failed = $"{command} of the CNI plugin '{type}' failed on the network '{plugin["name"]}'";

        // Two first calls of portmap would race to create its shared chains.
        var turn = _turns.GetOrAdd(type, _ => new(type == CniNetwork.PortMap ? 1 : CallsAtATime));
        await turn.WaitAsync();
        try
        {
            var (exit, output, errors) = await programs.Run([Locate(type, call.SearchPath)], variables, input.ToJsonString());
            var answer = ParseOrNull(output);
            if (exit.ExitCode == 0 && (answer is not null || command != "ADD" || string.IsNullOrWhiteSpace(output))) return answer;
            var reason = exit.ExitCode == 0 ? $"its result is not JSON: {output}"
                : answer?["msg"] is { } message ? $"{message} {answer["details"]}"
                : $"{exit.Message}: {errors}{output}";
            throw new CniException(
                $"{failed}: {reason[..Math.Min(reason.Length, MessageLengthMax)].Trim()}", $"{answer?["code"]}" == TryAgainLater);
        }
        catch (ContainerizerException e)
        {
            throw new CniException($"{failed}: {e.Message}", isTransient: false);
        }
        finally
        {
            turn.Release();
        }
    }

    private static JsonObject? ParseOrNull(string output)
    {
        try
        {
            return JsonNode.Parse(output) as JsonObject;
        }
        catch (JsonException)
        {
            return null;
        }
    }
}
