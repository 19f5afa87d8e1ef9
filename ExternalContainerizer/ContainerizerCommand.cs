using MesosOrleans.ExternalContainerizer.Calls;
using MesosOrleans.ExternalContainerizer.Docker;
using MesosOrleans.ExternalContainerizer.Exec;
using MesosOrleans.ExternalContainerizer.Host;
using MesosOrleans.ExternalContainerizer.Oci;

namespace MesosOrleans.ExternalContainerizer;

/// <summary>The command line: the seven calls of the external containerizer protocol (Mesos 0.19, rule 18.2), what a person asks, and what the program starts itself as.</summary>
internal static class ContainerizerCommand
{
    private const int Failed = 1, BadUsage = 2;

    private static readonly string[] CallNames = ["launch", "wait", "update", "usage", "destroy", "containers", "recover"];

    public static async Task<int> Run(IReadOnlyList<string> args, TextWriter output, TextWriter errors)
    {
        try
        {
            var settings = Settings.Read(args, Environment.GetEnvironmentVariable, out var rest);
            switch (rest)
            {
                case ["--help"]:
                    await output.WriteLineAsync(Usage);
                    return 0;
                case ["--version"]:
                    await output.WriteLineAsync($"mesos-external-containerizer {typeof(ContainerizerCommand).Assembly.GetName().Version!.ToString(3)}");
                    return 0;
                case ["check"]:
                    return await new MachineCheck(settings, ProgramFile.Find(), output).Run();
                case ["features"]:
                    await output.WriteLineAsync("exec\naddresses\nprune");
                    return 0;
                case ["prune"]:
                    new ImagePuller(settings, errors).PruneAllBut(Environment.GetEnvironmentVariable);
                    return 0;
                case ["exec", var id]:
                    return await ExecCalls.Exec(settings, id, errors);
                case ["addresses", var id]:
                    return await ExecCalls.Addresses(settings, id, output, errors);
                case ["network", var id]:
                    return await ExecCalls.Network(settings, id, output, errors);
                case ["launch"]:
                    return LaunchReport.Find() is { } report
                        ? await Calls(settings, errors, calls => calls.Launch(report))
                        : LaunchReport.ByAnother(ProgramFile.Find().Words(settings), "launch");
                case [var call] when CallNames.Contains(call):
                    return await Calls(settings, errors, calls => Call(calls, call));
                default:
                    await errors.WriteLineAsync(
                        $"mesos-external-containerizer: expected one of {string.Join(", ", CallNames)}, check, --help, --version, got '{string.Join(' ', rest)}'; see --help");
                    return BadUsage;
            }
        }
        catch (Exception e) when (e is ContainerizerException or Docker.DockerRefusalException or HttpRequestException or IOException)
        {
            await errors.WriteLineAsync("mesos-external-containerizer: " + e.Message);
            return Failed;
        }
        catch (OperationCanceledException)
        {
            await errors.WriteLineAsync("mesos-external-containerizer: cancelled because the calling agent has exited");
            return Failed;
        }
    }

    private static async Task<int> Calls(Settings settings, TextWriter errors, Func<ContainerCalls, Task<int>> act)
    {
        if (settings.WorkDirectory.Length == 0)
            throw new ContainerizerException("MESOS_WORK_DIRECTORY is not set: an agent sets it when it calls this program; see --help");
        var backend = BackendOf(settings, errors);
        try
        {
            return await act(new ContainerCalls(backend, settings));
        }
        finally
        {
            (backend as IDisposable)?.Dispose();
        }
    }

    private static Task<int> Call(ContainerCalls calls, string name) => name switch
    {
        "wait" => calls.Wait(),
        "update" => calls.Update(),
        "usage" => calls.Usage(),
        "destroy" => calls.Destroy(),
        "containers" => calls.Containers(),
        _ => calls.Recover(),
    };

    private static IBackend BackendOf(Settings settings, TextWriter errors) => settings.ChosenBackend == BackendKind.Docker
        ? new DockerBackendClient(settings, ProgramFile.Find(), errors, TimeProvider.System)
        : new OciBackendClient(settings, errors, TimeProvider.System);

    private static string Usage =>
        $"""
        Usage: mesos-external-containerizer [FLAGS] COMMAND

        Runs containers for an agent that was started with --isolation=external or --containerizers=external,mesos, and
        --containerizer_path="/path/of/mesos-external-containerizer [FLAGS]". The agent calls it with one of
          {string.Join(", ", CallNames)}
        and speaks the external containerizer protocol of Mesos 0.19 with it: records on standard input and output,
        each a length of 4 bytes in host byte order and a protobuf message. Errors go to standard error.
        For mesos exec and health checks, the agent also calls features, exec ID, network ID and addresses ID.
        For PRUNE_IMAGES, it calls prune.

          check      checks which backends work on this machine
          --help     prints this text
          --version  prints the version

        Flags (or set CONTAINERIZER_NAME in the agent's environment):
        {string.Join(Environment.NewLine, Settings.Flags.Select(flag => $"  --{flag.Name + "=…",-27} {flag.Meaning}"))}
        """;
}
