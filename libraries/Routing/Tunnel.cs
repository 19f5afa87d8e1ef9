using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace MesosOrleans.Routing;

/// <summary>
/// Carries a connection from one router to any port of a container on another machine. The header names the port and proves that the
/// client knows the task's ID, so a stale table or a port scan reaches no container.
/// </summary>
public static class Tunnel
{
    /// <summary>The protocol of the <see cref="TaskPort"/> at which a tunnel ends.</summary>
    public const string Protocol = "tunnel";

    public const int HeaderBytes = sizeof(ushort) + SHA256.HashSizeInBytes;

    public static byte[] WriteHeader(string taskId, int port)
    {
        var header = new byte[HeaderBytes];
        BinaryPrimitives.WriteUInt16BigEndian(header, (ushort)port);
        SHA256.HashData(Encoding.UTF8.GetBytes(taskId), header.AsSpan(sizeof(ushort)));
        return header;
    }

    public static int PortIn(byte[] header) => BinaryPrimitives.ReadUInt16BigEndian(header);

    public static bool IsFor(byte[] header, string taskId) =>
        CryptographicOperations.FixedTimeEquals(header, WriteHeader(taskId, PortIn(header)));
}
