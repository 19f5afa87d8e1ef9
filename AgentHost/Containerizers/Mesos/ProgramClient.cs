using System.Text;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.Operators;

namespace MesosOrleans.AgentHost.Containerizers.Mesos;

/// <summary>Runs programs for the agent itself, each with its process tree under a launcher, which ends it when the agent is gone.</summary>
internal sealed class ProgramClient(TaskLauncherClient launcher, IReadOnlyDictionary<string, string> environment)
{
    public const string SearchPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

    /// <summary>Runs a program to its end.</summary>
    /// <param name="argv">Looked up in the PATH of the environment.</param>
    /// <param name="directory">Where it starts.</param>
    /// <param name="output">The file that its standard output is appended to.</param>
    /// <param name="errors">The same for its standard error.</param>
    /// <param name="cancel">Kills it.</param>
    /// <returns>How it failed; null if it ended with 0.</returns>
    public async Task<string?> Run(IReadOnlyList<string> argv, string directory, string output, string errors, CancellationToken cancel)
    {
        try
        {
            var exit = await End(argv, directory, output, errors, cancel);
            return exit.ExitCode == 0 ? null : exit.Message;
        }
        catch (LaunchFailedException e)
        {
            return e.Message;
        }
    }

    /// <summary>The same; answers how it has ended.</summary>
    /// <exception cref="LaunchFailedException">It could not be started.</exception>
    public async Task<TaskExit> End(IReadOnlyList<string> argv, string directory, string output, string errors, CancellationToken cancel)
    {
        using var program = launcher.Launch(SpecOf(argv, directory) with { StdoutPath = output, StderrPath = errors });
        await using var kill = cancel.Register(() => program.Kill(TimeSpan.Zero));
        var exit = await program.Exited;
        cancel.ThrowIfCancellationRequested();
        return exit;
    }

    /// <summary>Runs a program to its end, and returns what it wrote. Whatever it leaves running is killed.</summary>
    /// <param name="argv">Looked up in the PATH of the environment.</param>
    /// <param name="directory">Where it starts.</param>
    /// <param name="input">Its standard input, which it need not read.</param>
    /// <param name="maxBytes">So much of each output is kept. The rest is read and dropped, so that the program does not block.</param>
    /// <param name="cancel">Kills it.</param>
    /// <exception cref="LaunchFailedException">It could not be started.</exception>
    public async Task<ProgramOutput> Capture(
        IReadOnlyList<string> argv, string directory, string input, int maxBytes, CancellationToken cancel)
    {
        var spec = SpecOf(argv, directory) with { Grace = TimeSpan.Zero, Exec = new ExecOptions() };
        using var output = new MemoryStream();
        using var errors = new MemoryStream();
        await using var process = await ExecProcess.Start(launcher, spec);

        // Input and output flow at the same time, because a program may fill its output before it reads.
        var feeding = Feed(process, input, cancel);
        var copying = process.CopyOutput(Keep, cancel);
        await Task.WhenAll(feeding, copying);
        return new ProgramOutput(await copying, Encoding.UTF8.GetString(output.ToArray()), Encoding.UTF8.GetString(errors.ToArray()));

        Task Keep(ProcessDataType stream, ReadOnlyMemory<byte> bytes)
        {
            var kept = stream == ProcessDataType.Stdout ? output : errors;
            var room = maxBytes - (int)kept.Length;
            kept.Write(bytes.Span[..Math.Min(room, bytes.Length)]);
            return Task.CompletedTask;
        }
    }

    private static async Task Feed(ExecProcess process, string input, CancellationToken cancel)
    {
        await process.Write(Encoding.UTF8.GetBytes(input), cancel);
        process.CloseInput();
    }

    private LaunchSpec SpecOf(IReadOnlyList<string> argv, string directory) => new()
    {
        Admission = Protocol.Admission.OfAgentTool,
        Argv = argv,
        Environment = environment.ContainsKey("PATH") ? environment : new Dictionary<string, string>(environment) { ["PATH"] = SearchPath },
        WorkingDirectory = directory,
        StdoutPath = "-",
        StderrPath = "-",
    };
}
