using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.Transport;
using MesosOrleans.Flags;
using MesosOrleans.Machines;
using MesosOrleans.Terminal;
using MesosOrleans.Wire;

namespace MesosOrleans.Cli.Machines;

/// <summary>One run of a command about machines: its flags, its requests to <c>/machines</c> and its output.</summary>
internal sealed class MachinesSession(FlagValues values, MasterHttp client, CancellationToken cancel)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    public FlagValues Values => values;

    public MasterHttp Client => client;

    public CancellationToken Cancel => cancel;

    /// <summary>The machines on the command line, of which there must be one.</summary>
    public IReadOnlyList<string> Named => values.Positional is [_, ..] names && !names.Any(string.IsNullOrWhiteSpace)
        ? names
        : throw new CliException("expected MACHINE..., and no empty name; 'mesos machines' lists them", ExitCodes.BadUsage);

    public static FlagSet FlagsOf(string command, string summary, string? positional, params Flag[] own) =>
        new($"mesos {command}", summary, [ClusterFlags.Master, .. ClusterFlags.Access, ClusterFlags.Json, .. own], positional);

    public static async Task<int> Run(FlagSet flags, string[] args, Func<MachinesSession, Task> command)
    {
        if (!ProgramFlags.Read(flags, args, out var values, out var code))
        {
            return code;
        }

        using var interrupt = new Interrupt();
        using var client = new MasterHttp(values);
        try
        {
            await command(new MachinesSession(values, client, interrupt.Token));
            return ExitCodes.Ok;
        }
        catch (Exception e) when (e is JsonException or MessageException)
        {
            throw new CliException($"the master sent an unexpected response ({e.Message}); check that --master names a silo");
        }
    }

    public Task<MachinesView> Read(bool brief) => Send(HttpMethod.Get, brief ? "?brief=true" : "", null);

    public Task<MachinesView> Post(string route) => Send(HttpMethod.Post, "/" + route, null);

    public Task<MachinesView> Post<T>(string route, T request, JsonTypeInfo<T> type) =>
        Send(HttpMethod.Post, "/" + route, JsonSerializer.SerializeToUtf8Bytes(request, type));

    public void Print(Func<string> text, Func<string> json) => Console.Out.Write(values.Get(ClusterFlags.Json) ? json() : text());

    /// <summary>Polls until the work is over, and prints each new line of progress to standard error.</summary>
    public async Task<MachinesView> Follow(MachinesView view, Predicate<MachinesView> isOver, Func<MachinesView, IEnumerable<string>> lines)
    {
        try
        {
            for (List<string> shown = []; !isOver(view); view = await Poll())
            {
                var current = lines(view).ToList();
                current.Except(shown).ToList().ForEach(Report);
                shown = current;
            }

            return view;
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            throw new CliException("stopped waiting; the work goes on, and 'mesos machines' shows it", ExitCodes.Interrupted);
        }
    }

    private static void Report(string line) => Console.Error.WriteLine(TerminalText.Escape(line));

    private async Task<MachinesView> Poll()
    {
        await Task.Delay(PollInterval, cancel);
        return ViewOf(await client.Transport.Poll("master/machines?brief=true", cancel));
    }

    private async Task<MachinesView> Send(HttpMethod method, string route, byte[]? body) =>
        ViewOf(await client.Transport.Send(new(method, "master/machines" + route, body), cancel));

    private static MachinesView ViewOf(SiloAnswer answer) => answer.Read(MachinesJson.Wire.MachinesView)
        is { Machines.IsDefault: false, Rolls.IsDefault: false } view ? view : throw answer.Unexpected("no list of machines");
}
