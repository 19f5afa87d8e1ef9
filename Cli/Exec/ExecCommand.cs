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
        using var passes = new SlavePasses(master);
        var target = await ExecTarget.Find(master, values, task, interrupt.Token);
        using var http = await target.OpenClient(master, passes, interrupt.Token);
        List<EnvironmentVariable> variables = [];
        if (hasTerminal) variables.Add(new("TERM", Environment.GetEnvironmentVariable("TERM") ?? "xterm"));
        variables.AddRange(values.Get(Tasks.TaskFlags.Environment));
        var command = target.CommandOf(values.Positional[1..], variables);
        try
        {
            return await Attend(target.NewSession(master, http), command, isInteractive, hasTerminal, interrupt.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or MessageException)
        {
            throw target.Lost(e);
        }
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
