using System.Text.Json.Nodes;
using MesosOrleans.Bench.Peers;
using MesosOrleans.Flags;
using MesosOrleans.Tests.Support;

namespace MesosOrleans.Bench.Queue;

/// <summary>Times the start of an urgent service on a full cluster, in turns with Nomad. The victims use all their grace.</summary>
internal static class PreemptionBench
{
    private static readonly Flag<int> Runs = Flag.Integer("runs", 3, "Number of turns for each side.", min: 1).FromCommandLineOnly();

    public static readonly FlagSet Set = new(
        "mesos bench preemption", "Compares how soon an urgent service starts on a full cluster with Nomad. Needs root.",
        [PeersBench.Nomad, Runs]);

    public static async Task<JsonObject> Run(FlagValues flags, CancellationToken cancel)
    {
        PeersBench.DemandRoot();
        var nomad = await PeersBench.FindNomad(flags, cancel);
        var mesos = Path.ChangeExtension(TestProgram.PathOf("Cli"), null);
        List<double> ours = [];
        List<double> theirs = [];
        while (ours.Count < flags.Get(Runs))
        {
            ours.Add(await new PeerTurn(PeerKind.Mesos, mesos, 0, 0, 0).TimePreemption(cancel));
            theirs.Add(await new PeerTurn(PeerKind.Nomad, nomad, 0, 0, 0).TimePreemption(cancel));
        }

        var ourDelay = PeersReport.Median(ours) - PeerPreemption.GraceSeconds;
        var theirDelay = PeersReport.Median(theirs) - PeerPreemption.GraceSeconds;
        return new()
        {
            ["bench"] = "preemption",
            ["grace_s"] = PeerPreemption.GraceSeconds,
            ["ours_s"] = Math.Round(PeersReport.Median(ours), 3),
            ["nomad_s"] = Math.Round(PeersReport.Median(theirs), 3),
            ["beyond_grace_to_nomad"] = Math.Round(ourDelay / theirDelay, 2),
        };
    }
}
