namespace MesosOrleans.Bench.Peers;

/// <summary><c>mesos local</c>, driven by the command line. So each time includes a process start and the fetching of output.</summary>
internal sealed class MesosPeer(PeerProgram mesos) : IPeer
{
    private const string Master = "--master=127.0.0.1:5050";

    public async Task Start()
    {
        var cluster = mesos.Start("local", "--resources=cpus:4;mem:4096");
        while (await cluster.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.StartsWith("ready: ", StringComparison.Ordinal))
            {
                return;
            }
        }

        await mesos.Finish(cluster);
        throw new BenchException("mesos local ended before it was ready");
    }

    // Release 0.1.0 has the command only under this name.
    public Task ListAgents() => mesos.Run("slaves", Master);

    public Task RunCommand() => mesos.Run("execute", Master, "--name=true", "--command=true", "--resources=cpus:0.1;mem:32");

    public async Task RunJob(int count)
    {
        await File.WriteAllLinesAsync("commands", Enumerable.Repeat("true", count));
        await mesos.Run("batch", Master, "--cpus=0.1", "--mem=32", "commands");
    }
}
