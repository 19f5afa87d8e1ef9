using System.Net.Sockets;

namespace MesosOrleans.Tests.Support;

/// <summary>Debian's ZooKeeper on a free port of loopback.</summary>
public sealed class ZooKeeperServer : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly int _port = FreePorts.Next();

    public TestProgram? Process { get; private set; }

    public string Address => $"127.0.0.1:{_port}";

    /// <summary>Starts the server, or kills it and starts it again with the same data.</summary>
    public async Task Start()
    {
        await Stop();
        var config = _folder.File("zoo.cfg", $"""
            tickTime=500
            maxSessionTimeout=120000
            dataDir={_folder.Path}
            clientPortAddress=127.0.0.1
            clientPort={_port}
            admin.enableServer=false
            preAllocSize=64
            """);
        Process = TestProgram.StartCommand(
        [
            "java", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-XX:-UsePerfData", "-cp", "/usr/share/java/zookeeper.jar",
            "org.apache.zookeeper.server.ZooKeeperServerMain", config,
        ]);
        await Eventually.Holds("ZooKeeper serves", Serves);
    }

    public async ValueTask DisposeAsync()
    {
        await Stop();
        _folder.Dispose();
    }

    private ValueTask Stop() => Process?.DisposeAsync() ?? ValueTask.CompletedTask;

    private async Task<bool> Serves()
    {
        if (Process!.HasExited)
        {
            throw new InvalidOperationException($"ZooKeeper has ended\n{Process.Output}");
        }

        try
        {
            // A server that is still starting can leave a connection unanswered.
            using var deadline = new CancellationTokenSource(TimeSpan.FromSeconds(2));
            using var client = new TcpClient();
            await client.ConnectAsync("127.0.0.1", _port, deadline.Token);
            await client.GetStream().WriteAsync("srvr"u8.ToArray(), deadline.Token);
            using var reader = new StreamReader(client.GetStream());
            return (await reader.ReadToEndAsync(deadline.Token)).Contains("Mode: standalone", StringComparison.Ordinal);
        }
        catch (Exception e) when (e is SocketException or IOException or OperationCanceledException)
        {
            return false;
        }
    }
}
