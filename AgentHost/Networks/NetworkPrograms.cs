using System.Text;
using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.AgentHost.Exec;
using MesosOrleans.Flags;
using MesosOrleans.Operators;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Runs plugins and iptables under a launcher, which kills their process tree after the timeout or when the agent ends.</summary>
internal sealed class NetworkPrograms(TaskLauncherClient launcher, FlagValues flags, TimeProvider time)
{
    private const string SystemPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
    private const int OutputBytesMax = 16 << 20;

    /// <exception cref="ContainerizerException">The program could not start, or did not end in time.</exception>
    public async Task<(TaskExit Exit, string Output, string Errors)> Run(
        string[] argv, IEnumerable<KeyValuePair<string, string>> variables, string input = "")
    {
        var timeout = flags.Get(NetworkFlags.Timeout);
        using var limit = new CancellationTokenSource(timeout, time);
        using MemoryStream output = new(), errors = new();
        var path = Environment.GetEnvironmentVariable("PATH") is [_, ..] own ? $"{own}:{SystemPath}" : SystemPath;
        try
        {
            await using var process = await ExecProcess.Start(launcher, new LaunchSpec
            {
                Admission = Protocol.Admission.OfAgentTool,
                Argv = argv,
                Environment = new Dictionary<string, string>(variables) { ["PATH"] = path },
                WorkingDirectory = "/",
                StdoutPath = "-",
                StderrPath = "-",
                Grace = TimeSpan.Zero,
                Exec = new ExecOptions(),
            });
            await process.Write(Encoding.UTF8.GetBytes(input), limit.Token);
            process.CloseInput();
            return (await process.CopyOutput(Take, limit.Token), Text(output), Text(errors));
        }
        catch (OperationCanceledException)
        {
            throw new ContainerizerException(
                $"{Path.GetFileName(argv[0])} did not end within --network_cni_timeout={DurationText.Format(timeout)}, and was killed");
        }
        catch (Exception e) when (e is LaunchFailedException or IOException)
        {
            throw new ContainerizerException(e.Message, e);
        }

        Task Take(ProcessDataType stream, ReadOnlyMemory<byte> bytes)
        {
            var target = stream == ProcessDataType.Stdout ? output : errors;
            if (target.Length < OutputBytesMax) target.Write(bytes.Span);
            return Task.CompletedTask;
        }

        static string Text(MemoryStream bytes) => Encoding.UTF8.GetString(bytes.ToArray());
    }
}
