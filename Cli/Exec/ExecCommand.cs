using MesosOrleans.Authentication;
using MesosOrleans.Cli.Cluster;
using MesosOrleans.Cli.SandboxFiles;
using MesosOrleans.Exec;
using MesosOrleans.Flags;
using MesosOrleans.Operators;
using MesosOrleans.Protocol;
using MesosOrleans.Terminal;
using MesosOrleans.Wire;

namespace MesosOrleans.Cli.Exec;

/// <summary><c>mesos exec</c>: runs a command inside a task.</summary>
internal static class ExecCommand
{
    private const string Positional = "TASK -- COMMAND [ARGUMENT...]";

    private static readonly Flag<bool> Interactive =
        Flag.Bool("interactive", false, "Passes standard input to the command.").FromCommandLineOnly().WithLetter('i');

    private static readonly Flag<bool> Tty = Flag.Bool("tty", false, "Gives the command a terminal.").FromCommandLineOnly().WithLetter('t');

    public static readonly FlagSet Set = new(
        "mesos exec", "Runs a command inside a running task, and exits with its code. TASK is a name, a partial ID, or FRAMEWORK/TASK.",
        [
            ClusterFlags.Master, .. ClusterFlags.Access, SandboxTarget.Framework, PodTasks.Container, Interactive, Tty,
            Tasks.TaskFlags.Environment,
        ], Positional);

    public static async Task<int> Run(string[] args)
    {
        var own = args.TakeWhile(word => word != "--").SelectMany(word => word is "-it" or "-ti" ? ["-i", "-t"] : new[] { word });
        if (!ProgramFlags.Read(Set, [.. own, .. args.SkipWhile(word => word != "--")], out var values, out var code)) return code;

        // Without the separator, the command's own -i or -t would be taken for ours.
        if (values.Positional is not [var task, _, ..] || args.SkipWhile(word => word != "--").Count() != values.Positional.Length)
            throw new FlagException($"expected {Positional}, for example: mesos exec -it web -- sh");
        var (isInteractive, hasTerminal) = (values.Get(Interactive), values.Get(Tty));
        if (isInteractive && hasTerminal && Console.IsInputRedirected)
            throw new FlagException("-i with -t needs a terminal as standard input; leave -t out");

        using var interrupt = new Interrupt();
        using var master = new MasterHttp(values);
        using var http = master.AgentClient(Timeout.InfiniteTimeSpan);
        var state = await WorkNames.ReadState(master, [task], interrupt.Token);
        var found = TaskFinder.One(state, task, values.Get(SandboxTarget.Framework));
        var target = SandboxTarget.Of(state, values.Get(PodTasks.Container) is { } name ? PodTasks.Of(state, found, name)[0] : found, "");
        var client = await Connect(master, http, target, interrupt.Token);
        List<EnvironmentVariable> variables = [new("MESOS_TASK_ID", target.Found.Task.Id)];
        if (hasTerminal) variables.Add(new("TERM", Environment.GetEnvironmentVariable("TERM") ?? "xterm"));
        variables.AddRange(values.Get(Tasks.TaskFlags.Environment));
        var words = values.Positional[1..];
        var command = new CommandInfo { Shell = false, Value = words[0], Arguments = [.. words], Environment = [.. variables] };
        try
        {
            return await Attend(client, command, isInteractive, hasTerminal, interrupt.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or MessageException)
        {
            throw new CliException(
                $"lost the connection to the agent at {target.Address}, which ends the command: {Connection.TlsException.ReasonOf(e)}");
        }
    }

    private static async Task<ExecClient> Connect(MasterHttp master, HttpClient http, SandboxTarget target, CancellationToken cancel)
    {
        using var slaves = new SlaveHttp(master, TimeSpan.FromSeconds(30));
        var found = target.Found;
        var parent = (found.IsLive ? ExecClient.FindContainer(
            await slaves.State(target.Slave, target.Address, cancel), found.Framework.Id, found.ExecutorId) : null)
            ?? throw new CliException($"task {found.Task.Id} is not running; its last known state is {found.Task.State}");
        if (await slaves.PassOf(target.Slave, cancel) is { } pass)
            http.DefaultRequestHeaders.Add("Authorization", BearerHeader.Write(pass));
        if (master.Credential is not null)
            http.DefaultRequestHeaders.Add(ExecWire.TicketHeader, await master.ExecTicket(target.Slave, cancel));
        var id = new NestedContainerId(Guid.NewGuid().ToString()) { Parent = new(parent) };
        return new ExecClient(http, new Uri($"{master.Scheme}://{target.Address}/api/v1"), id);
    }

    private static async Task<int> Attend(
        ExecClient client, CommandInfo command, bool isInteractive, bool hasTerminal, CancellationToken cancel)
    {
        using var response = await client.Launch(command, hasTerminal ? LocalTerminal.Describe() : null, cancel);

        // The wait begins now, while the agent's pass is valid.
        var exit = client.Wait(cancel);

        // The answer to a streamed request is read only after its end, so an empty one finds out whether input is allowed.
        if (isInteractive) await client.Send(AsyncEnumerable.Empty<ProcessIo>(), cancel);
        using var terminal = isInteractive && hasTerminal ? new LocalTerminal() : null;
        using var input = new ExecInput(isInteractive, hasTerminal);
        var sending = client.Send(input.Records, cancel);
        var printing = Task.Run(() => Print(response, cancel), cancel).WaitAsync(cancel);

        // The agent closes the input when the command ends. If it breaks earlier, the command would wait for input forever.
        if (isInteractive && await Task.WhenAny(sending, printing) == sending
            && await Task.WhenAny(exit, Task.Delay(TimeSpan.FromSeconds(10), cancel)) != exit) await sending;
        return await printing ? await exit : StandardStreams.ReaderGone;
    }

    private static async Task<bool> Print(HttpResponseMessage response, CancellationToken cancel)
    {
        var body = await response.Content.ReadAsStreamAsync(cancel);
        await foreach (var record in ExecWire.Read(body, ProcessIoCodec.Instance, MessageFormat.Protobuf, cancel))
        {
            if (record.Data is { } data && !StandardStreams.Write(data.Type == ProcessDataType.Stderr ? 2 : 1, data.Data.AsSpan()))
                return false;
        }

        return true;
    }
}
