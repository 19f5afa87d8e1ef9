using System.Diagnostics;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using MesosOrleans.Protocol;
using MesosOrleans.Protocol.Libprocess;
using MesosOrleans.Tests.Support;
using MesosOrleans.Values;
using MesosOrleans.Wire;

namespace MesosOrleans.Bench.Tasks;

/// <summary>
/// Runs no-op tasks over libprocess, over the HTTP API on the same port, and over the HTTP API of a second silo that does not share its
/// port. The three take turns, and each figure is the median of the turns.
/// </summary>
internal static class LibprocessBench
{
    private const int Turns = 11, WarmUpTurns = 4;

    private static readonly Flag<int> Count = Flag.Integer("count", 10_000, "Number of tasks in each turn.", min: 1).FromCommandLineOnly();

    private static readonly TaskInfo Noop = TestFramework.Command("bench", "true") with { Resources = Resources.Parse("cpus:0.1;mem:1") };

    public static FlagSet Flags { get; } = new(
        "mesos bench libprocess", "Compares the task rate of a libmesos scheduler with that of the HTTP API.",
        [Count, BenchFlags.Agents, BenchFlags.InFlight]);

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        var (count, agents, inFlight) = (flags.Get(Count), flags.Get(BenchFlags.Agents), flags.Get(BenchFlags.InFlight));
        await using var shared = await BenchSilos.Start(1);
        await using var unshared = await BenchSilos.Start(1, flags: ["--libprocess=false"]);
        await using var sharedAgents = await BenchAgents.Emulated(shared.Masters, agents, BenchAgents.Each, cancel);
        await using var unsharedAgents = await BenchAgents.Emulated(unshared.Masters, agents, BenchAgents.Each, cancel);
        var turns = new List<(double Driver, double Http, double Unshared)>();
        for (var turn = 0; turn < WarmUpTurns + Turns; turn++)
        {
            turns.Add((
                await Rate(shared.Masters, count, inFlight, cancel),
                await HttpTasksBench.Rate(shared.Masters, count, inFlight, MessageFormat.Protobuf, cancel),
                await HttpTasksBench.Rate(unshared.Masters, count, inFlight, MessageFormat.Protobuf, cancel)));
        }

        return new JsonObject
        {
            ["bench"] = "libprocess",
            ["count"] = count,
            ["libprocess_tasks_per_s"] = Median(turn => turn.Driver),
            ["http_tasks_per_s"] = Median(turn => turn.Http),
            ["unshared_http_tasks_per_s"] = Median(turn => turn.Unshared),
            ["libprocess_ratio"] = Median(turn => turn.Driver / turn.Http),
            ["sharing_ratio"] = Median(turn => turn.Http / turn.Unshared),
        };

        double Median(Func<(double Driver, double Http, double Unshared), double> figure) =>
            Math.Round(turns.Skip(WarmUpTurns).Select(figure).Order().ElementAt(Turns / 2), 2);
    }

    /// <summary>Each update is acknowledged by a message and a write of its own, as libmesos does it.</summary>
    private static async Task<double> Rate(string master, int count, int inFlight, CancellationToken cancel)
    {
        await using var driver = new TestDriver(master);
        await driver.Register();
        var (offers, launched, ended, begin) = (new Queue<OfferMessage>(), 0, 0, 0L);
        while (ended < count)
        {
            var message = await driver.Peer.Next(cancel);
            if (message.Name == SchedulerMessages.ResourceOffers.Name)
            {
                SchedulerMessages.ResourceOffers.Read(message.Body).Offers.ToList().ForEach(offers.Enqueue);
            }
            else
            {
                var update = TaskMessages.StatusUpdate.Read(message.Body).Update;
                ended += update.Status.State switch
                {
                    ToldState.Finished => 1,
                    ToldState.Starting or ToldState.Running => 0,
                    var state => throw new InvalidOperationException($"task {update.Status.TaskId} is {state}: {update.Status.Message}"),
                };
                await driver.Acknowledge(update);
            }

            while (!driver.Peer.HasUnread && Math.Min(inFlight - (launched - ended), count - launched) is > 0 and var free
                && offers.TryDequeue(out var offer))
            {
                free = Math.Min(free, HttpTasksBench.Capacity(offer));
                begin = launched == 0 ? Stopwatch.GetTimestamp() : begin;
                await driver.Launch(offer, Enumerable.Range(launched, free).Select(number => Noop with { TaskId = new($"{number}") }));
                launched += free;
            }
        }

        // The answer shows that the silo has taken all acknowledgements before it.
        await driver.Kill("none");
        await driver.Reaches("none", ToldState.Lost);
        return count / Stopwatch.GetElapsedTime(begin).TotalSeconds;
    }
}
