using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Cli.Reservations;
using MesosOrleans.Cli.Services;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Volumes;

/// <summary>The verbs of <c>mesos volumes</c> that work on the data of a service's copy.</summary>
internal static class DataCommands
{
    public static readonly Flag<bool> Stop =
        Flag.Bool("stop", false, "Stops the copy while its files are read, which a database needs.").FromCommandLineOnly();

    public static readonly Flag<string?> From =
        Flag.Text("from", "Takes the backups of another copy, such as shop/db#0.").FromCommandLineOnly();

    public static readonly Flag<TimeSpan?> StopLimit = Flag.OptionalValue("stop_limit",
        FlagKinds.Duration(TimeSpan.FromSeconds(1), TimeSpan.FromDays(49), TimeSpan.FromMinutes(10)),
        "Gives up if the copy is stopped for longer. The default is 10mins.").FromCommandLineOnly();

    private static readonly Flag<string?> Backup =
        Flag.Text("backup", "The ID of the backup, in place of the newest.").FromCommandLineOnly();

    private static readonly Flag<string?> To =
        Flag.Text("to", "The ID of a replaced volume, in place of the last one.").FromCommandLineOnly();

    private static readonly Flag<bool> NewRepository =
        Flag.Bool("new_repository", false, "Accepts a repository that lacks the earlier backups, and creates it if need be.")
            .FromCommandLineOnly();

    private static readonly Flag[] Waits = [ServiceSession.Wait, ServiceSession.Timeout];

    public static readonly Command[] All =
    [
        Verb("export COPY", "Writes a copy's volume to standard output, as a tar archive.", ArchiveCommands.Export, Stop, StopLimit),
        Verb("import COPY [AGENT]", "Gives a copy a new volume, filled from a tar archive on standard input.", ArchiveCommands.Import),
        Verb("backup COPY", "Backs a copy's volume up now, as its definition says.", BackUp, [NewRepository, .. Waits]),
        Verb("backups SERVICE", "Lists the backups of a service or copy.", BackupsCommand.Run, BackupsCommand.Refresh, From),
        Verb("verify COPY", "Reads all data of a backup, to prove that it can be restored.", Verify, [Backup, .. Waits]),
        Verb("password SERVICE", "Changes the password of a service's repository and its secret to standard input.", PasswordCommand.Run,
            PasswordCommand.Abandon),
        Verb("restore COPY [AGENT]", "Gives a copy a new volume, filled from a backup.", Restore, [From, Backup, .. Waits]),
        Verb("move COPY [AGENT]", "Moves a copy with its volume to another agent.", Move, [StopLimit, .. Waits]),
        Verb("revert COPY", "Returns a copy to the volume that it had before its last restore, import, move or revert.",
            session => Start(session, "revert", new() { ["volume"] = session.Values.Get(To) }), [To, .. Waits]),
        Verb("operations [SERVICE]", "Lists recent exports, imports, backups, restores and moves.", ListOperations),
        Verb("cancel OPERATION", "Ends an operation. The copy keeps its volume.", Cancel),
    ];

    /// <summary>The ID of the agent that the second argument names, if there is one.</summary>
    public static async Task<string?> FindAgent(ServiceSession session)
    {
        if (session.Values.Positional is not [_, var name]) return null;

        using var client = new ReservationClient(session.Values, session.Cancel);
        return (await client.FindAgent(name)).Id;
    }

    public static void PrintOutcome(ServiceSession session, VolumeOperationAnswer ended, OperationWatch watch) =>
        session.Print(TerminalText.Escape(ended.Describe()) + "\n", watch.Json);

    public static string TimeOf(DateTimeOffset? time) => time is { } at ? $"{at.UtcDateTime:u}" : "-";

    public static async Task<string?> FromOf(ServiceSession session) => session.Values.Get(From) is { } text
        ? await Cluster.WorkNames.Qualify(session.Master, $"{CopyName.ParseWhole(text)}", session.Cancel)
        : null;

    private static Command Verb(string usage, string summary, Func<ServiceSession, Task> run, params Flag[] flags) =>
        ServiceSession.Command("volumes", usage, summary, run, ArgumentKind.Services, flags);

    private static Task BackUp(ServiceSession session) =>
        Start(session, "backup", new() { ["newRepository"] = session.Values.Get(NewRepository) });

    private static Task Verify(ServiceSession session) => Start(session, "verify", new() { ["backup"] = session.Values.Get(Backup) });

    private static async Task Move(ServiceSession session) => await Start(
        session, "move",
        new() { ["agentId"] = await FindAgent(session), ["stopLimitSeconds"] = session.Values.Get(StopLimit)?.TotalSeconds });

    private static async Task Restore(ServiceSession session) => await Start(
        session, "restore",
        new() { ["agentId"] = await FindAgent(session), ["from"] = await FromOf(session), ["backup"] = session.Values.Get(Backup) });

    private static async Task Start(ServiceSession session, string kind, JsonObject body)
    {
        var copy = CopyName.ParseWhole(session.Work);
        var answer = await session.Send(HttpMethod.Post, copy.RouteOf(kind), body);
        var started = answer.Read<VolumeOperationAnswer>();
        if (!session.Values.Get(ServiceSession.Wait))
        {
            session.Print($"Started the {kind} {started.Id}. 'mesos volumes operations' shows how it goes.\n", answer.Text);
            return;
        }

        ServiceSession.Report($"The {kind} goes on if you leave. 'mesos volumes cancel {started.Id}' ends it.");
        var watch = new OperationWatch(session, started);
        PrintOutcome(session, await watch.Success(), watch);
    }

    private static async Task ListOperations(ServiceSession session)
    {
        var service = session.Values.Positional is [var name] ? CopyName.Parse(name).Service : null;
        var answer = await session.Get("volume-operations" + (service is null ? "" : $"?service={Uri.EscapeDataString(service)}"));
        var rows = answer.Read<VolumeOperationList>().Operations.Select(one =>
            new[] { one.Id, one.Kind, one.Copy, one.State, TimeOf(one.RequestedAt), one.RequestedBy ?? "-", one.Describe() });
        var table = TextTable.Of(["ID", "KIND", "COPY", "STATE", "STARTED", "BY", "DETAIL"], rows);
        session.PrintList(table.Render(), answer, "operations");
    }

    private static async Task Cancel(ServiceSession session)
    {
        var answer = await session.Send(HttpMethod.Delete, $"volume-operations/{session.Name}");
        var watch = new OperationWatch(session, answer.Read<VolumeOperationAnswer>());
        PrintOutcome(session, await watch.Until(_ => false), watch);
    }
}
