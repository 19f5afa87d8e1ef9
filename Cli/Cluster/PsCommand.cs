using System.Text.Json;
using MesosOrleans.Cli.Listings;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;

namespace MesosOrleans.Cli.Cluster;

/// <summary><c>mesos ps</c>: what runs where and what it uses, as Mesos's own command of that name shows it.</summary>
internal static class PsCommand
{
    private static readonly Flag<TimeSpan> Timeout =
        Flag.Duration("timeout", "5secs",
            "Time to wait for an agent's usage statistics.", min: TimeSpan.FromMilliseconds(1)).FromCommandLineOnly();

    public static readonly FlagSet Set = new("mesos ps",
        "Shows running tasks and their resource usage.",
        [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json, Timeout], "[SERVICE|JOB|GROUP|TASK]...");

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        using var slaves = new SlaveHttp(master, values.Get(Timeout));
        var state = await master.StateWithUsers(interrupt.Token);
        var usage = await ClusterUsage.Of(
            state, slaves, text => Console.Error.WriteLine($"mesos ps: {TerminalText.Escape(text)}"), interrupt.Token);
        var rows = UsageTable.Rows(state, usage);
        if (values.Positional is [_, ..])
        {
            var named = values.Positional
                .SelectMany(name => TasksOf(state, name))
                .Select(one => (one.Framework.Id, one.Task.Id)).ToHashSet();
            rows = [.. rows.Where(row => named.Contains((row.FrameworkId, row.TaskId)))];
        }

        await Console.Out.WriteAsync(values.Get(ClusterFlags.Json)
            ? ListingText.JsonLines(rows.Select(row => JsonSerializer.Serialize(row, UsageJson.Default.UsageRow)))
            : UsageTable.Render(rows));
        return ExitCodes.Ok;
    }

    private static List<FoundTask> TasksOf(StateDocument state, string name)
    {
        if (TaskFinder.OfWork(state, name, null) is [_, ..] work) return work;

        return TaskFinder.OfGroup(state, name) is [_, ..] group ? group : [TaskFinder.One(state, name, null)];
    }
}
