using System.Collections.Concurrent;
using System.Text.Json;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Connection;

namespace MesosOrleans.Cli.Doctor;

/// <summary>Tries the path that logs and exec take: a login at a silo, and then HTTP to the agents under their own names.</summary>
internal static class AgentProbe
{
    private const int MaxAgents = 32;

    public static async Task<Finding[]> Run(MasterHttp master, CancellationToken cancel)
    {
        SlaveEntry[] agents;
        try
        {
            agents = (await master.State(cancel)).Slaves;
        }
        catch (Exception e) when (e is CliException or MasterUnreachableException)
        {
            return [new("agents", master.Credential is null ? Verdict.Warning : Verdict.Bad, "the agents cannot be listed", e.Message)];
        }

        using var http = new SlaveHttp(master, TimeSpan.FromSeconds(5));
        var states = new ConcurrentQueue<(string Address, JsonElement State)>();
        var tried = await Task.WhenAll(agents.Shuffle().Take(MaxAgents).Select(Try));
        var paths = tried.OfType<Finding>()
            .DefaultIfEmpty(new("agents", Verdict.Good, $"{tried.Length} of {agents.Length} were tried, and answer"));
        return [.. paths, .. LimitChecks.OfAgents(states)];

        async Task<Finding?> Try(SlaveEntry agent)
        {
            try
            {
                states.Enqueue((agent.Address, await http.State(agent.Id, agent.Address, cancel)));
                return null;
            }
            catch (Exception e) when (e is IOException or CliException or MasterUnreachableException)
            {
                return new(
                    "agents", Verdict.Bad, e.Message, "logs and exec need this path; check the agent, its --hostname and its certificate");
            }
        }
    }
}
