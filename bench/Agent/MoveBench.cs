using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using static MesosOrleans.Bench.BenchVolume;

namespace MesosOrleans.Bench;

/// <summary>Moves a volume between two agents over TLS, in turns with a plain rsync between two directories.</summary>
internal static class MoveBench
{
    public static readonly FlagSet Set =
        new("mesos bench move", "Compares a volume's move with rsync, and measures how long its copy is stopped.", BenchVolume.Flags);

    public static Task<JsonObject> Run(FlagValues flags, CancellationToken cancel) =>
        BenchVolume.Run(flags, volume => Measure(volume, flags.Get(Runs)), cancel);

    private static async Task<JsonObject> Measure(BenchVolume volume, int runs)
    {
        await volume.Deploy();
        var copy = $"{volume.Folder}/copy";
        List<(double Rsync, double Move, double Stopped)> turns = [];
        for (var run = 0; run < runs; run++)
        {
            var rsync = await volume.Shell($"rsync -aHAXS '{await volume.FindVolume()}/' {copy} && sync -f {copy}");
            await volume.Shell($"rm -r {copy} && sync");
            var (move, stopped) = await volume.Operate("move");
            turns.Add((rsync, move, stopped));
        }

        return new JsonObject
        {
            ["bench"] = "move",
            ["rsync_s"] = Median(turns.Select(turn => turn.Rsync)),
            ["move_s"] = Median(turns.Select(turn => turn.Move)),
            ["stopped_s"] = Median(turns.Select(turn => turn.Stopped)),
            ["move_to_rsync"] = Median(turns.Select(turn => turn.Move / turn.Rsync)),
            ["stopped_to_move"] = Median(turns.Select(turn => turn.Stopped / turn.Move)),
        };
    }
}
