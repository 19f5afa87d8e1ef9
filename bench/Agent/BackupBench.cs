using System.Text;
using System.Text.Json.Nodes;
using MesosOrleans.Flags;
using static MesosOrleans.Bench.BenchVolume;

namespace MesosOrleans.Bench;

/// <summary>Takes a first backup in turns with a bare restic, each into a new repository, and then one that stops the copy.</summary>
internal static class BackupBench
{
    private const string Password = "bench";

    public static readonly FlagSet Set = new(
        "mesos bench backup", "Compares a checked backup with restic, and measures how long its copy is stopped.", BenchVolume.Flags);

    public static Task<JsonObject> Run(FlagValues flags, CancellationToken cancel) =>
        BenchVolume.Run(flags, volume => Measure(volume, flags.Get(Runs)), cancel);

    private static async Task<JsonObject> Measure(BenchVolume volume, int runs)
    {
        await volume.Put("/v2/secrets/key", new { value = Encoding.UTF8.GetBytes(Password) });
        List<(double Restic, double Backup, double Stopped)> turns = [];
        for (var run = 0; run < runs; run++)
        {
            var repository = $"{volume.Folder}/repository-{run}";
            var restic = $"RESTIC_PASSWORD={Password} restic --quiet --cache-dir={volume.Folder}/cache -r {repository}";
            await volume.Deploy(PolicyOf(repository, stops: false));
            var directory = await volume.FindVolume();

            await volume.Shell($"{restic} init > /dev/null");
            var bare = await volume.Shell($"{restic} backup '{directory}'");
            await volume.Shell($"rm -r {repository} && {restic} init > /dev/null && sync");
            var (first, _) = await volume.Operate("backup");

            await volume.Deploy(PolicyOf(repository, stops: true));
            var (_, stopped) = await volume.Operate("backup");
            await volume.Shell($"rm -r {repository} && sync");
            turns.Add((bare, first, stopped));
        }

        return new JsonObject
        {
            ["bench"] = "backup",
            ["restic_s"] = Median(turns.Select(turn => turn.Restic)),
            ["backup_s"] = Median(turns.Select(turn => turn.Backup)),
            ["stopped_s"] = Median(turns.Select(turn => turn.Stopped)),
            ["backup_to_restic"] = Median(turns.Select(turn => turn.Backup / turn.Restic)),
            ["stopped_to_backup"] = Median(turns.Select(turn => turn.Stopped / turn.Backup)),
        };
    }

    private static JsonObject PolicyOf(string repository, bool stops) =>
        new() { ["repository"] = repository, ["passwordSecret"] = "key", ["stop"] = stops };
}
