using System.Text.Json;
using System.Text.Json.Nodes;
using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Commands;
using MesosOrleans.Flags;
using MesosOrleans.Http;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Describe;

/// <summary><c>mesos describe</c>: one service, job, task or agent, and why it does not run.</summary>
internal static class DescribeCommand
{
    public static readonly FlagSet Set = new(
        "mesos describe", "Shows a service, job, task or agent, and why it is not running. NAME may be part of a task's or an agent's ID.",
        [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json], "[service|job|task|agent] NAME");

    private static readonly string[] Kinds = ["service", "job", "task", "agent"];

    public static IReadOnlyList<Command> Verbs() =>
    [
        .. Kinds.Select(kind => new Command(kind, $"Describes one {kind}.", args => Run([kind, .. args]), () => Set,
            kind == "task" ? ArgumentKind.Tasks : ArgumentKind.Nothing)),
    ];

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code)) return code;
        var (kind, name) = values.Positional switch
        {
            [{ Length: > 0 } only] when !Kinds.Contains(only) => (null, only),
            [var first, { Length: > 0 } second] when Kinds.Contains(first) => ((string?)first, second),
            _ => throw new CliException("expected [service|job|task|agent] NAME, as in 'mesos describe service web'", ExitCodes.BadUsage),
        };

        using var interrupt = new Interrupt();
        using var client = new MasterHttp(values);
        var work = kind is "task" or "agent" ? name : await WorkNames.Qualify(client, name, interrupt.Token);
        var reader = new DescriptionReader(client, name, interrupt.Token) { Work = work };
        var found = kind switch
        {
            "service" => await reader.OfService(work) ?? await reader.OfServiceInGroup() ?? await reader.OfGroup()
                ?? throw Missing("'mesos service list' lists them"),
            "job" => await reader.OfJob() ?? throw Missing("'mesos job list' lists them"),
            "task" => await reader.OfTask() ?? throw Missing("'mesos tasks --all' lists them"),
            "agent" => await reader.OfAgent(exactly: false) ?? throw Missing("'mesos agents' lists them"),
            _ => await reader.OfAnything() ?? throw Missing("see 'mesos service list', 'job list', 'tasks --all' and 'agents'"),
        };
        found = await VolumeHolders.AddTo(found, client, interrupt.Token);
        await Console.Out.WriteAsync(values.Get(ClusterFlags.Json) ? Json(found) : found.Text + Verdict(found));
        return ExitCodes.Ok;

        CliException Missing(string advice) => CliException.Refusal(
            RefusalCodes.NotFound,
            $"there is no {kind ?? "service, job, task or agent"} '{name}'; "
            + (name.Split('#') is [var work, _] ? $"'mesos describe {work}' lists its copies, which count from 0, or its runs" : advice));
    }

    /// <summary>Beside a problem, the explanation adds something only if work waits.</summary>
    private static string Verdict(Description found) =>
        string.Concat(found.Problems.Select(one => "\nProblem: " + Problems.ProblemText.Of(one, withNext: !IsDescribe(one.Next))))
        + (found.Problems is [] || found.Explanation?.GetProperty("waiting").GetBoolean() == true
            ? DescriptionText.Why(found.Explanation) : "");

    private static bool IsDescribe(string command) => command.StartsWith(Set.Name, StringComparison.Ordinal);

    private static string Json(Description found) => new JsonObject
    {
        ["kind"] = found.Kind,
        [found.Kind] = JsonObject.Create(found.Subject),
        ["explanation"] = found.Explanation is { } explanation ? JsonObject.Create(explanation) : null,
        ["problems"] = JsonSerializer.SerializeToNode(found.Problems, ApiJson.Default.ProblemArray),
        ["timeline"] = JsonSerializer.SerializeToNode(found.Timeline, ApiJson.Default.TaskEventArray),
        ["claims"] = JsonSerializer.SerializeToNode(found.Claims, ApiJson.Default.HolderAnswerArray),
    }.ToJsonString() + "\n";
}
