using System.Diagnostics;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;

namespace MesosOrleans.Bench.Scale;

/// <summary><c>mesos bench start</c>: from the start of a silo's process to its first answer, and from the start of an agent's to its registration: of the silo's first agent, with the default flags, and of the next, without the random wait.</summary>
internal static class StartBench
{
    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var rounds = flags.Get(BenchFlags.Starts);
        var (silos, agents, nextAgents) = (new Percentiles(), new Percentiles(), new Percentiles());
        using var http = new HttpClient();
        for (var round = 0; round < rounds; round++)
        {
            cancel.ThrowIfCancellationRequested();
            var begin = Stopwatch.GetTimestamp();
            await using var silo = await BenchProgram.Silo();
            using var answer = await http.GetAsync(new Uri(silo.Address, "/master/health"), cancel);
            answer.EnsureSuccessStatusCode();
            silos.Add(Stopwatch.GetElapsedTime(begin).TotalSeconds);

            // The first also waits for code that the silo has never run.
            agents.Add(await SecondsOfAgent(silo));
            nextAgents.Add(await SecondsOfAgent(silo, "--registration_backoff_factor=0ns"));
        }

        return new JsonObject
        {
            ["bench"] = "start",
            ["rounds"] = rounds,
            ["silo_p50_s"] = silos.At(0.5),
            ["silo_max_s"] = silos.At(1),
            ["agent_p50_s"] = agents.At(0.5),
            ["agent_max_s"] = agents.At(1),
            ["agent_without_wait_p50_s"] = nextAgents.At(0.5),
        };
    }

    private static async Task<double> SecondsOfAgent(BenchProgram silo, params string[] flags)
    {
        var begin = Stopwatch.GetTimestamp();
        await using var agent = await BenchProgram.Agent(silo.Master, flags);
        return Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }
}
