using System.Globalization;
using System.Text.Json;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Connection;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Live;

/// <summary><c>mesos events</c>: what changes in a cluster, as it changes.</summary>
internal static class EventsCommand
{
    private static readonly Flag<TimeSpan> Interval = Flag.Duration(
        "interval", "1secs",
        "Time between polls of the silo.", min: TimeSpan.FromMilliseconds(50), max: TimeSpan.FromHours(1)).FromCommandLineOnly();

    public static readonly FlagSet Set = new(
        "mesos events", "Prints changes of tasks, agents, frameworks and the leader until interrupted.",
        [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json, Interval]);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        var known = await master.State(interrupt.Token);
        await Console.Error.WriteLineAsync(
            $"following {StateTables.AddressOf(known.Pid)}: {known.Slaves.Length} agents, {known.Frameworks.Length} frameworks");
        var watch = new ClusterWatch(known);
        var isAway = false;
        while (true)
        {
            await Task.Delay(values.Get(Interval), interrupt.Token);
            try
            {
                var now = await master.State(interrupt.Token);
                var members = watch.LacksAgents(now) ? await ReadMembers(master, interrupt.Token) : [];
                foreach (var one in watch.Advance(now, members, TimeProvider.System.GetUtcNow()))
                {
                    await Console.Out.WriteLineAsync(values.Get(ClusterFlags.Json) ? JsonSerializer.Serialize(one, EventJson.Default.ClusterEvent) : Line(one));
                }

                isAway = false;
            }
            catch (MasterUnreachableException problem)
            {
                // Silos come back; what changed meanwhile is seen then.
                if (!isAway)
                {
                    await Console.Error.WriteLineAsync($"mesos events: {TerminalText.Escape(problem.Message)}; waiting for it");
                }

                isAway = true;
            }
        }
    }

    /// <summary>The agents that are registered, or that the masters await after a failover.</summary>
    private static async Task<HashSet<string>> ReadMembers(MasterHttp master, CancellationToken cancel)
    {
        try
        {
            var document = await master.Json("master/slaves", cancel);
            var agents = Cells.Items(document, "slaves").Concat(Cells.Items(document, "recovered_slaves"));
            return [.. agents.Select(agent => Cells.Of(agent, "id"))];
        }
        catch (CliException)
        {
            // The command must still work for a principal who may read only the state.
            return [];
        }
    }

    /// <summary>One line for people.</summary>
    public static string Line(ClusterEvent one) => TerminalText.Escape(string.Create(
        CultureInfo.InvariantCulture,
        $"{one.Time.UtcDateTime:yyyy-MM-ddTHH:mm:ss.fffZ}  {one.Kind,-9}  {one.Id}  {one.Change}  {one.Detail}"));
}
