using System.Buffers.Binary;
using System.Net.Sockets;

namespace MesosOrleans.Router.Names;

/// <summary>Over TCP, each DNS message follows its length.</summary>
internal static class DnsFrames
{
    public static byte[] Of(byte[] message) => [.. DnsRecords.Short(message.Length), .. message];

    public static async Task<byte[]> Read(NetworkStream stream, CancellationToken cancel)
    {
        var length = new byte[2];
        await stream.ReadExactlyAsync(length, cancel);
        var message = new byte[BinaryPrimitives.ReadUInt16BigEndian(length)];
        await stream.ReadExactlyAsync(message, cancel);
        return message;
    }
}
