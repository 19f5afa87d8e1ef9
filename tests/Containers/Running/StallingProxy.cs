using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Tests.Containers.Running;

/// <summary>Passes small answers of a server on. It stalls in the middle of a large one, and cuts it off when it is disposed.</summary>
internal sealed class StallingProxy : IDisposable
{
    private const int BytesPassed = 100_000;

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _disposed = new();

    public StallingProxy(string server)
    {
        _listener.Start();
        Host = _listener.LocalEndpoint.ToString()!;
        _ = Task.Run(async () =>
        {
            while (!_disposed.Task.IsCompleted) _ = Pass(await _listener.AcceptTcpClientAsync(), IPEndPoint.Parse(server));
        });
    }

    public string Host { get; }

    public bool IsStalled { get; private set; }

    public void Dispose()
    {
        _listener.Dispose();
        _disposed.TrySetResult();
    }

    private async Task Pass(TcpClient accepted, IPEndPoint address)
    {
        using var client = accepted;
        using var server = new TcpClient();
        await server.ConnectAsync(address);
        _ = client.GetStream().CopyToAsync(server.GetStream());
        var buffer = new byte[8192];
        for (int total = 0, count; total < BytesPassed; total += count)
        {
            if ((count = await server.GetStream().ReadAsync(buffer)) == 0) return;
            await client.GetStream().WriteAsync(buffer.AsMemory(0, count));
        }

        IsStalled = true;
        await _disposed.Task;
    }
}
