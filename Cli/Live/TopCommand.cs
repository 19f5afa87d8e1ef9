using MesosOrleans.Cli.Cluster;
using MesosOrleans.Flags;
using MesosOrleans.Terminal;
using Spectre.Console;

namespace MesosOrleans.Cli.Live;

/// <summary><c>mesos top</c>: a screen that shows a cluster and its busiest tasks, and keeps up with them.</summary>
internal static class TopCommand
{
    private const int PipeWidth = 200;

    /// <summary>Lines of the screen that are not tasks.</summary>
    private const int HeaderLines = 9;

    private static readonly Flag<TimeSpan> Interval = Flag.Duration(
        "interval", "2secs",
        "Time between screen refreshes.", min: TimeSpan.FromMilliseconds(100), max: TimeSpan.FromHours(1)).FromCommandLineOnly();

    private static readonly Flag<string> Sort =
        Flag.Choice("sort", "cpu", "Column to sort tasks by, largest first.", "cpu", "mem", "time").FromCommandLineOnly();

    private static readonly Flag<bool> Once =
        Flag.Bool("once", false, "Prints one screen and exits. Needs no terminal.").FromCommandLineOnly();

    private static readonly Flag<bool> Json = Flag.Bool("json", false, "Prints one sample as JSON and exits.").FromCommandLineOnly();

    public static readonly FlagSet Set = new(
        "mesos top",
        "Shows a cluster and its busiest tasks on a live screen. Press q to quit.",
        [ClusterFlags.Master, .. ClusterFlags.Access, Interval, Sort, Once, Json]);

    public static async Task<int> Run(string[] args)
    {
        if (!ProgramFlags.Read(Set, args, out var values, out var code))
        {
            return code;
        }

        if (!values.Get(Once) && !values.Get(Json) && Console.IsOutputRedirected)
        {
            return ProgramFlags.Refuse(Set.Name, "the screen needs a terminal: use --once or --json");
        }

        using var interrupt = new Interrupt();
        using var end = CancellationTokenSource.CreateLinkedTokenSource(interrupt.Token);
        using var master = new MasterHttp(values);
        using var slaves = new SlaveHttp(master, values.Get(Interval));
        var sampler = new TopSampler(master, slaves, Enum.Parse<TopSort>(values.Get(Sort), ignoreCase: true));
        await sampler.Next(end.Token);
        if (values.Get(Json))
        {
            if (sampler.Problem is { } problem)
            {
                await Console.Error.WriteLineAsync($"{Set.Name}: {TerminalText.Escape(problem)}");
            }

            await Console.Out.WriteAsync(TopDocument.Of(sampler.Model));
            return ExitCodes.Ok;
        }

        if (values.Get(Once))
        {
            // A pipe has no width, and a row must stay one line.
            if (Console.IsOutputRedirected) AnsiConsole.Profile.Width = PipeWidth;

            AnsiConsole.Write(TopScreen.Of(sampler.Model, sampler.Problem, int.MaxValue));
            return ExitCodes.Ok;
        }

        AnsiConsole.AlternateScreen(() => Show(sampler, values.Get(Interval), end));
        return interrupt.Token.IsCancellationRequested ? ExitCodes.Interrupted : ExitCodes.Ok;
    }

    private static void Show(TopSampler sampler, TimeSpan interval, CancellationTokenSource end)
    {
        var keys = Task.Run(() => UntilQuit(end));
        AnsiConsole.Live(Screen(sampler)).StartAsync(async context =>
        {
            while (!end.IsCancellationRequested)
            {
                try
                {
                    await Task.Delay(interval, end.Token);
                    await sampler.Next(end.Token);
                    context.UpdateTarget(Screen(sampler));
                }
                catch (OperationCanceledException)
                {
                    // Its end was asked for.
                }
            }
        }).GetAwaiter().GetResult();
        keys.GetAwaiter().GetResult();
    }

    private static Spectre.Console.Rendering.IRenderable Screen(TopSampler sampler) =>
        TopScreen.Of(sampler.Model, sampler.Problem, Math.Max(1, AnsiConsole.Profile.Height - HeaderLines));

    private static async Task UntilQuit(CancellationTokenSource end)
    {
        if (Console.IsInputRedirected)
        {
            return;
        }

        while (!end.IsCancellationRequested)
        {
            if (Console.KeyAvailable && Console.ReadKey(intercept: true).KeyChar is 'q' or 'Q')
            {
                await end.CancelAsync();
                return;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(50), CancellationToken.None);
        }
    }
}
