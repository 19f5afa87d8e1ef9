using System.Net.Sockets;
using MesosOrleans.AgentHost.Containerizers.Cgroups;
using MesosOrleans.AgentHost.Containerizers.Isolators;
using MesosOrleans.Values;

namespace MesosOrleans.AgentHost.Teams;

/// <summary>
/// Has the kernel refuse some ports of the agent's network to the processes of a cgroup, whatever the protocol. A container with a network
/// of its own can bind any port there.
/// </summary>
internal static class PortFilter
{
    private const uint SocketAddressProgram = 18, Bind4 = 8, Bind6 = 9;
    private const int SocketLevel = 1, NetworkCookieOption = 71, NetworkCookieHelper = 122;
    private const short PortOffset = 24;

    private const byte LoadWord = 0x61, LoadLong = 0x18, FromBigEndian = 0xDC, Move = 0xB7, Call = 0x85, Exit = 0x95;
    private const byte JumpIfSame = 0x1D, JumpIfGreater = 0x25, JumpIfLess = 0xA5;
    private const byte Result = 0, Context = 1, Cookie = 2, Port = 6;

    private static readonly BpfInstruction[] Allow = [new(Move, Result, 0, 1), new(Exit, 0, 0, 0)];
    private static readonly BpfInstruction[] Deny = [new(Move, Result, 0, 0), new(Exit, 0, 0, 0)];

    /// <summary>Replaces the cgroup's closed ports. Sockets that are bound already stay.</summary>
    /// <exception cref="IsolatorException">The kernel refuses.</exception>
    public static void Close(string cgroup, Ranges ports)
    {
        var instructions = Compile(ports, ReadNetworkCookie());
        new CgroupProgram(SocketAddressProgram, Bind4, Replaces: true).Attach(cgroup, instructions);
        new CgroupProgram(SocketAddressProgram, Bind6, Replaces: true).Attach(cgroup, instructions);
    }

    private static BpfInstruction[] Compile(Ranges ports, ulong network) =>
    [
        new(LoadWord, Port | (Context << 4), PortOffset, 0), new(FromBigEndian, Port, 0, 16),
        new(Call, 0, 0, NetworkCookieHelper),
        new(LoadLong, Cookie, 0, unchecked((int)network)), new(0, 0, 0, unchecked((int)(network >> 32))),
        new(JumpIfSame, Result | (Cookie << 4), 2, 0), .. Allow,
        .. ports.Span.ToArray().Where(range => range.Begin <= ushort.MaxValue).SelectMany(DenyRange),
        .. Allow,
    ];

    /// <summary>Port 0 asks the kernel for a free one.</summary>
    private static BpfInstruction[] DenyRange(ValueRange range) =>
    [
        new(JumpIfLess, Port, 3, (int)Math.Max(range.Begin, 1)), new(JumpIfGreater, Port, 2, (int)Math.Min(range.End, ushort.MaxValue)),
        .. Deny,
    ];

    private static ulong ReadNetworkCookie()
    {
        try
        {
            using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
            Span<byte> cookie = stackalloc byte[sizeof(ulong)];
            socket.GetRawSocketOption(SocketLevel, NetworkCookieOption, cookie);
            return BitConverter.ToUInt64(cookie);
        }
        catch (SocketException e)
        {
            throw new IsolatorException("the kernel does not identify its networks; that needs Linux 5.14", e);
        }
    }
}
