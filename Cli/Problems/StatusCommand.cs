using MesosOrleans.Api;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Problems;

internal static class StatusCommand
{
    public static readonly FlagSet Set = new(
        "mesos status", "Lists what needs attention, with its cause and the next command. Exits with 1 if there is a problem.",
        [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json]);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code)) return code;
        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        var answer = await master.Get("master/problems", interrupt.Token);
        var list = answer.Read<ProblemList>();
        var (problems, agents, services, jobs) = list;
        var totals = problems.Any(one => one.Kind == Problem.Unknown) ? ""
            : $" with {Count(agents, "connected agent")}, {Count(services, "service")} and {Count(jobs, "job")}";
        await Console.Out.WriteLineAsync(values.Get(ClusterFlags.Json)
            ? answer.Text
            : string.Concat(problems.Concat(list.Starting ?? []).Select(one => ProblemText.Of(one) + "\n"))
                + $"{(problems is [] ? "No problems" : Count(problems.Length, "problem"))}{totals}.");
        return problems is [] ? ExitCodes.Ok : ExitCodes.Failed;
    }

    private static string Count(int count, string noun) => $"{count} {noun}{(count == 1 ? "" : "s")}";
}
