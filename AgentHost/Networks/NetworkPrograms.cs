using MesosOrleans.AgentHost.Containerizers;
using MesosOrleans.AgentHost.Containerizers.Mesos;
using MesosOrleans.Flags;
using MesosOrleans.Hosting;

namespace MesosOrleans.AgentHost.Networks;

/// <summary>Runs plugins and iptables within <c>--network_cni_timeout</c>, and reports a failure as the container's.</summary>
internal sealed class NetworkPrograms(TaskLauncherClient launcher, FlagValues flags, TimeProvider time)
{
    private const int OutputBytesMax = 16 << 20;

    /// <exception cref="ContainerizerException">The program could not start, or did not end in time.</exception>
    public async Task<ProgramOutput> Run(string[] argv, IEnumerable<KeyValuePair<string, string>> variables, string input = "")
    {
        var timeout = flags.Get(NetworkFlags.Timeout);
        using var limit = new CancellationTokenSource(timeout, time);
        var inherited = ChildEnvironment.Plugin.Read();
        var path = inherited.GetValueOrDefault("PATH") is [_, ..] own
            ? $"{own}:{ProgramClient.SearchPath}"
            : ProgramClient.SearchPath;
        var programs = new ProgramClient(launcher, inherited.SetItems(variables).SetItem("PATH", path));
        try
        {
            return await programs.Capture(argv, "/", input, OutputBytesMax, limit.Token);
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
    }
}
