using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace MesosOrleans.Router.Network;

/// <summary>What the kernel knows of a connection (<c>struct tcp_info</c>).</summary>
/// <param name="Silence">
/// For how long the peer's machine has answered nothing although it was asked. A busy peer that reads nothing still acknowledges every
/// probe, which <c>TCP_USER_TIMEOUT</c> would not count.
/// </param>
/// <param name="HasUndelivered">Whether the peer has yet to acknowledge something that was written.</param>
internal readonly record struct TcpInfo(TimeSpan Silence, bool HasUndelivered)
{
    private const int Option = 11, Size = 148, Closed = 7;
    private const int StateAt = 0, RetransmitsAt = 2, ProbesAt = 3, UnackedAt = 24, LastDataAt = 52, LastAckAt = 56, NotSentAt = 144;

    /// <summary>The answer to the latest attempt may still be on its way.</summary>
    private const int AttemptsForSilence = 2;

    public static TcpInfo Of(Socket socket)
    {
        Span<byte> info = stackalloc byte[Size];
        try
        {
            socket.GetRawSocketOption((int)ProtocolType.Tcp, Option, info);
        }
        catch (Exception e) when (Sockets.IsBroken(e))
        {
            return default;
        }

        if (info[StateAt] == Closed) return default;

        var isAsking = Math.Max(info[RetransmitsAt], info[ProbesAt]) >= AttemptsForSilence;
        var quietMilliseconds = Math.Min(Number(info, LastDataAt), Number(info, LastAckAt));
        var silence = isAsking ? TimeSpan.FromMilliseconds(quietMilliseconds) : TimeSpan.Zero;
        return new(silence, Number(info, UnackedAt) > 0 || Number(info, NotSentAt) > 0);
    }

    private static uint Number(ReadOnlySpan<byte> info, int offset) => MemoryMarshal.Read<uint>(info[offset..]);
}
