using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Services;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;
using static MesosOrleans.Cli.Volumes.DataCommands;

namespace MesosOrleans.Cli.Volumes;

/// <summary><c>mesos volumes backups</c>.</summary>
internal static class BackupsCommand
{
    public static readonly Flag<bool> Refresh =
        Flag.Bool("refresh", false, "Reads the repository, and adds what the cluster's record lacks.").FromCommandLineOnly();

    public static async Task Run(ServiceSession session)
    {
        var copy = CopyName.Parse(session.Work);
        var isOfOther = session.Values.IsGiven(From);
        var record = isOfOther ? new([], []) : await session.Read<BackupList>($"volume-backups/{ServiceSession.RouteOf(copy.Service)}");
        var readsRepository = isOfOther || session.Values.Get(Refresh);
        var backups = readsRepository
            ? await ReadRepository(session, CopiesOf(copy, record))
            : Array.FindAll(record.Backups, one => copy.Number is null || one.Copy == $"{copy}");

        string[] headers = ["COPY", "ID", "TIME", "STATE", "MB", "CHECKED", "READ", "OF"];
        var table = TextTable.Of(headers, backups.Select(one => CellsOf(one, OriginOf(one, record, backups))));
        var none = readsRepository ? "The repository has none.\n" : "No backups are known. --refresh reads the repository.\n";
        session.Print(backups is [] ? none : table.Render(), JsonSerializer.Serialize(backups, ApiJson.Of<BackupAnswer[]>()));
    }

    /// <summary>A service that waits for its first restore has no copy yet.</summary>
    private static IEnumerable<CopyName> CopiesOf(CopyName named, BackupList record) =>
        named.Number is null ? record.Volumes.Keys.Select(CopyName.ParseWhole).DefaultIfEmpty(named with { Number = 0 }) : [named];

    private static string[] CellsOf(BackupAnswer backup, string origin) =>
    [
        backup.Copy, backup.Id, TimeOf(backup.Time), backup.State ?? "-", backup.Bytes is { } bytes ? $"{bytes / 1048576.0:0.0}" : "-",
        TimeOf(backup.CheckedAt), TimeOf(backup.ReadAt), origin,
    ];

    private static string OriginOf(BackupAnswer backup, BackupList record, BackupAnswer[] newestFirst)
    {
        if (backup.OtherCluster is not null) return "another cluster";

        var present = record.Volumes.GetValueOrDefault(backup.Copy)
            ?? newestFirst.First(one => one.Copy == backup.Copy && one.OtherCluster is null).Volume;
        return (backup.Volume ?? present) == present ? "-" : "another volume";
    }

    private static async Task<BackupAnswer[]> ReadRepository(ServiceSession session, IEnumerable<CopyName> copies)
    {
        List<BackupAnswer> all = [];
        foreach (var copy in copies)
        {
            var answer = await session.Send(HttpMethod.Post, copy.RouteOf("list"), new JsonObject { ["from"] = await FromOf(session) });
            var ended = await new OperationWatch(session, answer.Read<VolumeOperationAnswer>()).Success();
            all.AddRange(ended.Backups ?? []);
        }

        return [.. all];
    }
}
