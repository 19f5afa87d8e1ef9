using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MesosOrleans.Linux;

/// <summary>
/// Sends a datagram from a chosen address of this machine, which .NET cannot. A socket on all addresses would otherwise answer from the
/// interface's first one, and a client that has asked another would ignore the answer.
/// </summary>
internal static unsafe partial class DatagramSender
{
    private const int IpLevel = 0, IpPacketInfo = 8, Ip6Level = 41, Ip6PacketInfo = 50, DontWait = 0x40;
    private const int ControlHeadBytes = 16, ControlBytes = 40;

    /// <summary>A datagram that cannot be sent at once is lost, as it would be on a full link.</summary>
    public static void Send(Socket socket, ReadOnlySpan<byte> data, IPAddress from, IPEndPoint to)
    {
        var isIp6 = socket.AddressFamily == AddressFamily.InterNetworkV6;
        var name = to.Serialize().Buffer.ToArray();
        Span<byte> control = stackalloc byte[ControlBytes];
        var controlLength = isIp6
            ? WriteControl(control, Ip6Level, Ip6PacketInfo, [.. from.MapToIPv6().GetAddressBytes(), 0, 0, 0, 0])
            : WriteControl(control, IpLevel, IpPacketInfo, [0, 0, 0, 0, .. from.GetAddressBytes(), 0, 0, 0, 0]);
        fixed (byte* start = data, address = name, options = control)
        {
            var part = new Part((nint)start, data.Length);
            var message = new Message((nint)address, name.Length, (nint)(&part), 1, (nint)options, controlLength, 0);
            _ = sendmsg(socket.SafeHandle, &message, DontWait);
        }
    }

    private static int WriteControl(Span<byte> control, int level, int type, ReadOnlySpan<byte> value)
    {
        var length = ControlHeadBytes + value.Length;
        MemoryMarshal.Write(control, (long)length);
        MemoryMarshal.Write(control[8..], level);
        MemoryMarshal.Write(control[12..], type);
        value.CopyTo(control[ControlHeadBytes..]);
        return length;
    }

    [LibraryImport("libc")]
    private static partial nint sendmsg(SafeSocketHandle socket, Message* message, int flags);

    /// <summary><c>struct iovec</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Part(nint Start, nint Length);

    /// <summary><c>struct msghdr</c>.</summary>
    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Message(nint Name, int NameLength, nint Parts, nint Count, nint Control, nint ControlLength, int Flags);
}
