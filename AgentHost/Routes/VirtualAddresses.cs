using System.Buffers.Binary;
using System.Net;

namespace MesosOrleans.AgentHost.Routes;

/// <summary>
/// The addresses that stand for services in a container's hosts file. They lie in 240.0.0.0/4, which no network routes. Each port of a
/// router has a block of its own there, so that several agents can share a machine.
/// </summary>
internal static class VirtualAddresses
{
    private const int HostBits = 12;
    private const uint First = 240u << 24;

    public static string BlockOf(int port) => $"{At(port, 0)}/{32 - HostBits}";

    public static IEnumerable<string> In(int port) => Enumerable.Range(1, (1 << HostBits) - 2).Select(index => At(port, index));

    private static string At(int port, int index)
    {
        Span<byte> bytes = stackalloc byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, First | ((uint)port << HostBits) | (uint)index);
        return new IPAddress(bytes).ToString();
    }
}
