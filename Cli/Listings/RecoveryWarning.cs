using System.Text.Json;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Connection;

namespace MesosOrleans.Cli.Listings;

/// <summary>Warns that a list lacks the agents, or their tasks, that have not registered again since a failover.</summary>
internal static class RecoveryWarning
{
    private const string Awaited = "recovered_slaves";

    public static async Task Print(string command, JsonElement document)
    {
        if (Cells.Items(document, Awaited).Count() is > 0 and var count)
        {
            await Console.Error.WriteLineAsync(
                $"mesos {command}: the list is incomplete, because the masters still wait for {count} of the agents after a failover");
        }
    }

    /// <summary>Reads <c>/master/slaves</c> too when the state does not list these agents, as in <c>/master/state.json</c>.</summary>
    public static async Task Print(string command, JsonElement state, MasterHttp master, CancellationToken cancel)
    {
        try
        {
            await Print(command, state.TryGetProperty(Awaited, out _) ? state : await master.Json("master/slaves", cancel));
        }
        catch (Exception e) when (e is CliException or MasterUnreachableException)
        {
            // The list must still work for a principal who may read only the state.
        }
    }
}
