using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace MesosOrleans.Tests.Support.Networks;

/// <summary>A DNS server on loopback that sends each query back with the flags that a test chooses, and without records.</summary>
public sealed class StubResolver : IDisposable
{
    public const ushort NoError = 0x8180, ServerFailure = 0x8182, NameError = 0x8183, NotImplemented = 0x8184, Refused = 0x8105;

    /// <summary>No error, but no recursion either.</summary>
    public const ushort Referral = 0x8100;

    private readonly UdpClient _socket = new(new IPEndPoint(IPAddress.Loopback, 0));

    public StubResolver(ushort flags)
    {
        Flags = flags;
        _ = Task.Run(Serve);
    }

    public ushort Flags { get; set; }

    /// <summary>Each answer waits for this.</summary>
    public Task Gate { get; set; } = Task.CompletedTask;

    /// <summary>Completes with the first answer.</summary>
    public TaskCompletionSource Answered { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public IPEndPoint Address => (IPEndPoint)_socket.Client.LocalEndPoint!;

    public void Dispose() => _socket.Dispose();

    private async Task Serve()
    {
        while (true)
        {
            var query = await _socket.ReceiveAsync();
            await Gate;
            BinaryPrimitives.WriteUInt16BigEndian(query.Buffer.AsSpan(2), Flags);
            await _socket.SendAsync(query.Buffer, query.RemoteEndPoint);
            Answered.TrySetResult();
        }
    }
}
