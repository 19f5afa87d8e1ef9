using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Tests.Unit.Routes;

/// <summary>A copy that does with each connection what a test says.</summary>
internal sealed class RawServer : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public RawServer(Func<NetworkStream, Task> serve)
    {
        _listener.Start();
        _ = Task.Run(async () =>
        {
            while (true) _ = Serve(await _listener.AcceptSocketAsync(), serve);
        });
    }

    public int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>Answers each request with its start line and headers, after a name.</summary>
    public static RawServer Echo(string name = "") => new(async stream =>
    {
        var wire = new Wire(stream);
        while (await wire.ReadHead() is { } head)
        {
            await wire.ReadBody(head, untilClosed: false);
            var text = $"{name}{head.StartLine}\n{string.Concat(head.Fields.Select(field => $"{field.Name}: {field.Value}\n"))}";
            await wire.Write($"HTTP/1.1 200 OK\r\nContent-Length: {text.Length}\r\n\r\n{text}");
        }
    });

    public void Dispose() => _listener.Dispose();

    private static async Task Serve(Socket socket, Func<NetworkStream, Task> serve)
    {
        socket.NoDelay = true;
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        await serve(stream);
    }
}
