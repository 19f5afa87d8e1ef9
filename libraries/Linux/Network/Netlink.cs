using System.ComponentModel;
using System.Runtime.InteropServices;
using MesosOrleans.Launcher;

namespace MesosOrleans.Linux;

/// <summary>A netlink socket, for what no program that the agent requires can tell. A failure is a <see cref="Win32Exception"/>.</summary>
internal sealed unsafe class Netlink : IDisposable
{
    public const int Routing = 0, SocketDiagnostics = 4, Netfilter = 12;

    private const int Family = 16, Raw = 3, Interrupted = 4;
    private const ushort RequestFlag = 1, AcknowledgeFlag = 4, DumpFlags = 0x300;
    private const ushort ErrorMessage = 2, DoneMessage = 3;
    private const int HeaderBytes = 16, AttributeHeaderBytes = 4, AttributeTypeMask = 0x3FFF;

    private readonly byte[] _buffer;
    private readonly int _socket;

    public Netlink(int protocol, int bufferBytes = 64 << 10)
    {
        _buffer = new byte[bufferBytes];
        _socket = Native.socket(Family, Raw | Native.CloseOnExec, protocol);
        if (_socket < 0) throw new Win32Exception();
    }

    /// <summary>Returns the value of the attribute of this type, or nothing.</summary>
    public static ReadOnlySpan<byte> Attribute(ReadOnlySpan<byte> attributes, int type)
    {
        while (attributes.Length >= AttributeHeaderBytes)
        {
            int length = MemoryMarshal.Read<ushort>(attributes);
            if (length < AttributeHeaderBytes || length > attributes.Length) break;
            if ((MemoryMarshal.Read<ushort>(attributes[2..]) & AttributeTypeMask) == type) return attributes[AttributeHeaderBytes..length];
            attributes = After(attributes, length);
        }

        return [];
    }

    /// <summary>Passes each entry of a table to the callback, which must not use this socket.</summary>
    public void Dump(ushort type, ReadOnlySpan<byte> payload, Action<ReadOnlySpan<byte>> take) => Call(type, DumpFlags, payload, take);

    /// <summary>Passes the one entry that the payload names to the callback.</summary>
    public void Get(ushort type, ReadOnlySpan<byte> payload, Action<ReadOnlySpan<byte>> take) => Call(type, AcknowledgeFlag, payload, take);

    public void Change(ushort type, ReadOnlySpan<byte> payload) => Call(type, AcknowledgeFlag, payload, static _ => { });

    public void Dispose() => Native.close(_socket);

    private static ReadOnlySpan<byte> After(ReadOnlySpan<byte> bytes, int length) => bytes[Math.Min((length + 3) & ~3, bytes.Length)..];

    private void Call(ushort type, ushort flags, ReadOnlySpan<byte> payload, Action<ReadOnlySpan<byte>> take)
    {
        Send(type, (ushort)(flags | RequestFlag), payload);
        while (true)
        {
            for (var rest = Receive(); rest.Length >= HeaderBytes; rest = After(rest, MemoryMarshal.Read<int>(rest)))
            {
                var body = rest[HeaderBytes..MemoryMarshal.Read<int>(rest)];
                if (MemoryMarshal.Read<ushort>(rest[4..]) is not (ErrorMessage or DoneMessage))
                {
                    take(body);
                    continue;
                }

                var error = -MemoryMarshal.Read<int>(body);
                if (error != 0) throw new Win32Exception(error);
                return;
            }
        }
    }

    private void Send(ushort type, ushort flags, ReadOnlySpan<byte> payload)
    {
        var message = new byte[HeaderBytes + payload.Length];
        MemoryMarshal.Write(message, message.Length);
        MemoryMarshal.Write(message.AsSpan(4), type);
        MemoryMarshal.Write(message.AsSpan(6), flags);
        payload.CopyTo(message.AsSpan(HeaderBytes));
        fixed (byte* bytes = message)
        {
            if (Native.send(_socket, bytes, message.Length, 0) < 0) throw new Win32Exception();
        }
    }

    private ReadOnlySpan<byte> Receive()
    {
        fixed (byte* bytes = _buffer)
        {
            while (true)
            {
                var count = Native.recv(_socket, bytes, _buffer.Length, 0);
                if (count >= 0) return _buffer.AsSpan(0, (int)count);
                if (Marshal.GetLastPInvokeError() != Interrupted) throw new Win32Exception();
            }
        }
    }
}
